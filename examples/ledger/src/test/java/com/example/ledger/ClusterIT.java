package com.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/** Follows the tutorial with real processes. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClusterIT {
    private static final String REPEAT = "repeat 20 transfer anna ben 1";

    private final List<MemberProcess> started = new CopyOnWriteArrayList<>();

    @TempDir Path directory;

    @AfterEach
    void killMembersAndKeepLogs(TestInfo test) throws IOException {
        started.forEach(MemberProcess::kill);
        Path logs = Files.createDirectories(Path.of("target", "member-logs"));
        for (int i = 0; i < started.size(); i++) {
            Files.writeString(
                    logs.resolve(test.getTestMethod().orElseThrow().getName() + "-" + i + ".log"),
                    started.get(i).log());
        }
    }

    @Test
    void survivesKilledLeaderAndGrowsToFourMembers() throws Exception {
        List<String> addresses = freeAddresses(4);
        List<String> founders = addresses.subList(0, 3);
        Map<Integer, MemberProcess> members = new HashMap<>();
        for (int id = 1; id <= 3; id++) {
            members.put(id, start("found", id, founders));
        }
        for (MemberProcess member : members.values()) {
            assertEquals("{}", member.ask("balances"));
        }

        MemberProcess first = members.get(1);
        assertEquals("OK", first.ask("deposit anna 10000"));
        assertEquals("OK", first.ask("transfer anna carla 30"));
        assertEquals("INSUFFICIENT_FUNDS", first.ask("transfer carla ben 31"));
        assertEquals("{anna=9970, carla=30}", members.get(2).ask("balances"));
        refusesBadInput(first);

        String status = first.askUntil("status", "leader \\d,.*");
        int leader = Integer.parseInt(status.substring("leader ".length(), status.indexOf(',')));
        MemberProcess follower = members.get(leader % 3 + 1);
        transfer200WhileKilling(follower, members.get(leader));
        members.put(leader, start("found", leader, founders));

        members.put(4, start("join", 4, List.of(addresses.get(3), addresses.get(leader % 3))));
        assertEquals("voters [1, 2, 3, 4]", follower.ask("add 4 " + addresses.get(3)));
        assertEquals("OK", members.get(4).ask("transfer carla anna 30"));

        for (MemberProcess member : members.values()) {
            assertEquals("{anna=9800, ben=200}", member.ask("balances"));
        }
        for (MemberProcess member : members.values()) {
            assertEquals(0, member.quit());
        }
        for (MemberProcess member : started) {
            // The JVM's warnings start with this word, and the logger's records with the time.
            String log = member.log();
            assertTrue(log.matches("(?s)\\d\\d:\\d\\d:\\d\\d .*"), log);
            assertFalse(log.contains("\nWARNING"), log);
        }
    }

    private static void refusesBadInput(MemberProcess member) throws IOException {
        Map<String, String> errors =
                Map.of(
                        "help", "the commands are: deposit",
                        "transfer anna ben", "expected \"deposit ACCOUNT AMOUNT\" or",
                        "deposit anna -5", "the amount must be a positive whole number",
                        "repeat 5", "expected \"repeat COUNT COMMAND\"",
                        "add 5 nowhere", "address must be host:port");
        for (Map.Entry<String, String> error : errors.entrySet()) {
            String answer = member.ask(error.getKey());
            assertTrue(answer.startsWith("invalid: " + error.getValue()), answer);
        }
    }

    /** Types ahead, so that the follower is busy with transfers when the leader dies. */
    private static void transfer200WhileKilling(MemberProcess follower, MemberProcess leader)
            throws IOException {
        for (int i = 0; i < 10; i++) {
            follower.type(REPEAT);
        }
        for (int done = 0; done < 10; ) {
            String answer = follower.nextAnswer();
            if (answer.startsWith("failed: ")) { // A slow election: no session, so no transfer.
                follower.type(REPEAT);
                continue;
            }
            assertEquals("{OK=20}", answer);
            if (++done == 1) {
                leader.kill();
            }
        }
    }

    @Test
    void explainsBadArguments() throws Exception {
        MemberProcess member = start("found", 1, List.of());

        assertEquals(1, member.quit());
        assertTrue(member.log().startsWith("usage: "), member.log());
    }

    private MemberProcess start(String mode, int id, List<String> addresses) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(mode, Integer.toString(id)));
        arguments.addAll(addresses);
        MemberProcess member = new MemberProcess(directory, arguments);
        started.add(member);
        return member;
    }

    /** Stays below the ephemeral ports, one of which any connection could take meanwhile. */
    static List<String> freeAddresses(int count) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<String> addresses = new ArrayList<>();
        int port = ThreadLocalRandom.current().nextInt(10_000, 20_000);
        while (addresses.size() < count) {
            try (ServerSocket probe = new ServerSocket(port++, 1, loopback)) {
                addresses.add("127.0.0.1:" + probe.getLocalPort());
            } catch (BindException taken) {
                // The next port may be free.
            }
        }
        return addresses;
    }
}
