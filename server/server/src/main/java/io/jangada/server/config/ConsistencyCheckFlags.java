package io.jangada.server.config;

import io.jangada.database.consistency.CheckPolicy;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads etcd's flags for its corruption checks, in the spellings of etcd 3.5 and 3.6. */
final class ConsistencyCheckFlags {
    private static final String INITIAL_GATE = "InitialCorruptCheck";
    private static final String COMPACTION_GATE = "CompactHashCheck";

    /** Sets every gate that is not named and is in alpha, as both checks are in etcd 3.6. */
    private static final String ALPHA_GATE = "AllAlpha";

    private static final List<String> GATES = List.of(INITIAL_GATE, COMPACTION_GATE, ALPHA_GATE);

    private static final int ELECTION_TIMEOUTS_TO_WAIT = 10;
    private static final long BYTES_PER_SECOND = 32 << 20;

    private ConsistencyCheckFlags() {}

    static CheckPolicy read(Flags flags, int electionMillis, List<String> warnings)
            throws StartupException {
        Map<String, Boolean> gates = readGates(flags, warnings);
        Duration compactionInterval = flags.get(ServerFlags.COMPACT_HASH_CHECK_TIME, warnings);
        return new CheckPolicy(
                flags.get(ServerFlags.CORRUPT_CHECK_TIME, warnings),
                isOn(flags, ServerFlags.COMPACT_HASH_CHECK_ENABLED, gates, COMPACTION_GATE)
                        ? compactionInterval
                        : Duration.ZERO,
                isOn(flags, ServerFlags.INITIAL_CORRUPT_CHECK, gates, INITIAL_GATE),
                Duration.ofMillis((long) ELECTION_TIMEOUTS_TO_WAIT * electionMillis),
                BYTES_PER_SECOND);
    }

    private static boolean isOn(
            Flags flags, Flag<Boolean> flag, Map<String, Boolean> gates, String name)
            throws StartupException {
        Boolean gate = gates.get(name);
        if (!flags.isSet(flag)) {
            return gate == null ? gates.getOrDefault(ALPHA_GATE, false) : gate;
        }
        if (gate != null && !gate.equals(flags.get(flag))) {
            throw invalid("%s=%s contradicts %s; remove one".formatted(name, gate, flag));
        }
        return flags.get(flag);
    }

    private static Map<String, Boolean> readGates(Flags flags, List<String> warnings)
            throws StartupException {
        Map<String, Boolean> gates = new HashMap<>();
        for (String gate : flags.list(ServerFlags.FEATURE_GATES)) {
            String[] parts = gate.split("=", 2);
            String name = parts[0].strip();
            String meant = Spelling.nearest(name, GATES).orElse(null);
            if (parts.length < 2 || (meant != null && !meant.equals(name))) {
                throw invalid(
                        "\"%s\" is not understood; write %s=true or %2$s=false"
                                .formatted(gate, meant == null ? name : meant));
            }
            boolean on =
                    new FlagValue(ServerFlags.FEATURE_GATES, parts[1].strip(), warnings).bool();
            if (meant == null) {
                warnings.add("--feature-gates: " + name + " is accepted and has no effect");
            } else if (Boolean.valueOf(!on).equals(gates.put(name, on))) {
                throw invalid(name + " is given twice with different values; keep one");
            }
        }
        return gates;
    }

    private static StartupException invalid(String reason) {
        return new StartupException(ServerFlags.FEATURE_GATES + ": " + reason);
    }
}
