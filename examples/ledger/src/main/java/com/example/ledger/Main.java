package com.example.ledger;

import com.example.ledger.Ledger.Result;

import io.jangada.embedded.RaftListener;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftNodeBuilder;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Runs one member of the ledger, until its standard input ends or the process is stopped. */
public final class Main {
    private static final String USAGE =
            """
            usage: java -jar ledger.jar found ID ADDRESS_OF_1 ADDRESS_OF_2 ...
                   java -jar ledger.jar join ID OWN_ADDRESS ADDRESS_OF_A_MEMBER ...\
            """;

    private Main() {}

    public static void main(String[] args) {
        // Jangada logs through System.Logger, by default to standard error in two lines a record.
        System.setProperty("java.util.logging.SimpleFormatter.format", "%1$tT %4$s %5$s%6$s%n");
        Ledger ledger = new Ledger();
        try (RaftNode<Result> node = start(ledger, List.of(args))) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            node.addListener(new ExitOnFailure());
            serve(new Console(node, ledger));
        } catch (IllegalArgumentException | IOException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static RaftNode<Result> start(Ledger ledger, List<String> args) throws IOException {
        if (args.size() < 3) {
            throw new IllegalArgumentException(USAGE);
        }
        long id = Numbers.parsePositive("the id", args.get(1));
        List<String> addresses = args.subList(2, args.size());

        RaftNodeBuilder<Result> builder =
                RaftNode.builder(ledger)
                        .cluster("ledger")
                        .self(id)
                        .directory(Path.of("data", "member-" + id));
        switch (args.getFirst()) {
            case "found" -> {
                for (int i = 0; i < addresses.size(); i++) {
                    builder.member(i + 1L, addresses.get(i));
                }
            }
            case "join" -> {
                builder.listen(addresses.getFirst());
                builder.join(addresses.stream().skip(1).toArray(String[]::new));
            }
            default -> throw new IllegalArgumentException(USAGE);
        }
        String tls = System.getProperty("ledger.tls");
        if (tls != null) {
            Path authority = Path.of(tls).resolveSibling("ca.crt");
            builder.tls(authority, Path.of(tls + ".crt"), Path.of(tls + ".key"));
        }
        return builder.start();
    }

    private static void serve(Console console) throws IOException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (!line.isBlank()) {
                System.out.println(console.answer(line));
            }
        }
    }

    /** A member that has failed, for example on its disk, serves nothing until it is restarted. */
    private static final class ExitOnFailure implements RaftListener {
        @Override
        public void onFailed(String reason, Throwable cause) {
            System.err.println("the member has failed: " + reason);
            System.exit(2);
        }
    }
}
