package io.jangada.bench.faults;

import java.util.BitSet;
import java.util.List;

/**
 * What a fault cost the client. A failed call counts for the second in which it began, or for the
 * first second if it was already in flight.
 *
 * @param seconds the seconds of the fault with a failed call
 * @param lateSeconds those of them from {@link #GRACE_SECONDS} on
 */
record FailedCalls(int seconds, int lateSeconds, int failed, int calls) {
    static final int FAULT_SECONDS = 15;

    /** Five election timeouts, after which no call should fail. */
    static final int GRACE_SECONDS = 5;

    /** Counts the lines that faultclient.go has printed. */
    static FailedCalls count(List<String> lines, long faultStartMillis) {
        var seconds = new BitSet();
        int failed = 0;
        int calls = 0;
        for (String line : lines) {
            String[] fields = line.split("\t", -1);
            long beganMillis = Long.parseLong(fields[0]) - faultStartMillis;
            long endedMillis = Long.parseLong(fields[1]) - faultStartMillis;
            if (endedMillis < 0 || beganMillis >= FAULT_SECONDS * 1000) {
                continue;
            }
            calls++;
            if (!fields[3].equals("ok")) {
                failed++;
                seconds.set((int) Math.max(0, beganMillis / 1000));
            }
        }
        int lateSeconds = seconds.get(GRACE_SECONDS, FAULT_SECONDS).cardinality();
        return new FailedCalls(seconds.cardinality(), lateSeconds, failed, calls);
    }
}
