package io.jangada.server.config;

import io.jangada.database.consistency.CheckPolicy;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads etcd's flags for its corruption checks, in the spellings of etcd 3.5 and 3.6. */
final class ConsistencyCheckFlags {
    private static final String INITIAL_GATE = "InitialCorruptCheck";
    private static final String COMPACTION_GATE = "CompactHashCheck";

    private static final int ELECTION_TIMEOUTS_TO_WAIT = 10;
    private static final long BYTES_PER_SECOND = 32 << 20;

    private ConsistencyCheckFlags() {}

    static CheckPolicy read(Flags flags, int electionMillis, List<String> warnings)
            throws StartupException {
        Map<String, Boolean> gates = new HashMap<>();
        gates.put(INITIAL_GATE, flags.get(ServerFlags.INITIAL_CORRUPT_CHECK));
        gates.put(COMPACTION_GATE, flags.get(ServerFlags.COMPACT_HASH_CHECK_ENABLED));
        flags.list(ServerFlags.FEATURE_GATES).forEach(gate -> readGate(gate, gates, warnings));
        Duration compactionInterval = flags.get(ServerFlags.COMPACT_HASH_CHECK_TIME, warnings);
        return new CheckPolicy(
                flags.get(ServerFlags.CORRUPT_CHECK_TIME, warnings),
                gates.getOrDefault(COMPACTION_GATE, false) ? compactionInterval : Duration.ZERO,
                gates.getOrDefault(INITIAL_GATE, false),
                Duration.ofMillis((long) ELECTION_TIMEOUTS_TO_WAIT * electionMillis),
                BYTES_PER_SECOND);
    }

    /** A gate that is not understood only warns, because release 0.4.0 starts with any. */
    private static void readGate(String gate, Map<String, Boolean> gates, List<String> warnings) {
        String[] parts = gate.split("=", 2);
        String name = parts[0].strip();
        String value = parts.length < 2 ? "" : parts[1].strip().toLowerCase(Locale.ROOT);
        boolean on = List.of("true", "t", "1").contains(value);
        if (!gates.containsKey(name)) {
            warnings.add("--feature-gates: " + name + " is accepted and has no effect");
        } else if (!on && !List.of("false", "f", "0").contains(value)) {
            warnings.add(
                    "--feature-gates: \"%s\" has no effect; write %s=true or %s=false"
                            .formatted(gate, name, name));
        } else {
            gates.put(name, on);
        }
    }
}
