package com.example.ledger;

import io.jangada.node.RaftCodec;

/**
 * A change of the ledger. The Raft log holds it as text, such as {@code transfer anna ben 30}.
 *
 * <p>Members replay old commands after a restart, so a later release must parse them the same way.
 */
sealed interface Command {
    RaftCodec<Command> CODEC = RaftCodec.ofText("ledger-command", Command::text, Command::parse);

    record Deposit(String account, long amount) implements Command {}

    record Transfer(String from, String to, long amount) implements Command {}

    default String text() {
        return switch (this) {
            case Deposit(String account, long amount) -> "deposit " + account + " " + amount;
            case Transfer(String from, String to, long amount) ->
                    "transfer " + from + " " + to + " " + amount;
        };
    }

    /** Parses a command, or throws an {@link IllegalArgumentException} that says what is wrong. */
    static Command parse(String text) {
        String[] words = text.strip().split("\\s+", -1);
        if (words.length == 3 && words[0].equals("deposit")) {
            return new Deposit(account(words[1]), amount(words[2]));
        }
        if (words.length == 4 && words[0].equals("transfer")) {
            return new Transfer(account(words[1]), account(words[2]), amount(words[3]));
        }
        throw new IllegalArgumentException(
                "expected \"deposit ACCOUNT AMOUNT\" or \"transfer FROM TO AMOUNT\"");
    }

    private static String account(String word) {
        if (!word.matches("[a-z0-9]{1,32}")) {
            throw new IllegalArgumentException(
                    "an account must be 1 to 32 of a-z and 0-9, was \"" + word + "\"");
        }
        return word;
    }

    private static long amount(String word) {
        return Numbers.parsePositive("the amount", word);
    }
}
