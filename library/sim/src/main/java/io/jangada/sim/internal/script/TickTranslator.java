package io.jangada.sim.internal.script;

import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Probes;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Translates a clock tick into script steps. A core in a scenario has no clock, only explicit timer
 * events. This class finds the timer events of a tick by trying which of them lead from the state
 * before the tick to the state after it.
 */
record TickTranslator(int servers, Settings settings) {
    /**
     * The number of varints that follow the current time in the encoded timers, besides two for
     * each server.
     */
    private static final int VARINTS_AFTER_NOW = 4;

    /**
     * Encodes the state before a tick. Only a leader can send entries, so only its encoding
     * includes their sizes.
     */
    static Bytes encodeBefore(Raft raft) {
        return raft.status().role() == Standing.LEADER ? raft.encode() : raft.encode(0);
    }

    /**
     * Returns steps at server {@code at} that have the same effect as the tick, or null if none are
     * found.
     *
     * @param origin the time of the first tick since the server started
     */
    @Nullable List<ScriptStep> translate(
            ServerId at, long origin, Bytes before, Raft after, List<Output> outputs) {
        byte[] state = withoutTimers(after.encode(0), origin);
        Raft was = decoded(before);
        if (outputs.isEmpty() && Arrays.equals(withoutTimers(was.encode(0), origin), state)) {
            return List.of();
        }
        boolean led = was.status().role() == Standing.LEADER;
        for (List<ScriptStep> each : led ? leaderCandidates(at) : nonLeaderCandidates(at)) {
            Raft raft = decoded(before);
            List<Output> produced = new ArrayList<>();
            each.forEach(step -> produced.addAll(raft.step(input(step))));
            if (comparable(produced).equals(comparable(outputs))
                    && Arrays.equals(withoutTimers(raft.encode(0), origin), state)) {
                return each;
            }
        }
        return null;
    }

    private Raft decoded(Bytes state) {
        try {
            return Raft.decode(state, settings, (min, ignored) -> min, Probes.NONE);
        } catch (Malformed malformed) {
            throw new IllegalStateException("a core's own encoding failed to decode", malformed);
        }
    }

    private static Input input(ScriptStep step) {
        return switch (step) {
            case ScriptStep.Silence ignored -> new Input.LeaderSilent();
            case ScriptStep.Elapse ignored -> new Input.ElectionElapsed();
            case ScriptStep.Heartbeat ignored -> new Input.HeartbeatDue();
            case ScriptStep.QuorumSilent ignored -> new Input.QuorumSilent();
            case ScriptStep.Lost(var at, var peer) -> new Input.Lost(peer);
            default -> throw new IllegalArgumentException("not a timer event: " + step);
        };
    }

    private List<List<ScriptStep>> nonLeaderCandidates(ServerId at) {
        ScriptStep silence = new ScriptStep.Silence(at);
        ScriptStep elapse = new ScriptStep.Elapse(at);
        ScriptStep heartbeat = new ScriptStep.Heartbeat(at);
        return List.of(
                List.of(heartbeat),
                List.of(silence),
                List.of(elapse),
                List.of(silence, heartbeat),
                List.of(elapse, heartbeat));
    }

    /** Returns the candidate steps for a leader, those with the fewest events first. */
    private List<List<ScriptStep>> leaderCandidates(ServerId at) {
        List<List<ScriptStep>> all = new ArrayList<>();
        all.add(List.of(new ScriptStep.QuorumSilent(at)));
        for (int stuck = 0; stuck < 1 << servers; stuck++) {
            List<ScriptStep> lost = new ArrayList<>();
            for (int peer = 1; peer <= servers; peer++) {
                if ((stuck & (1 << (peer - 1))) != 0) {
                    lost.add(new ScriptStep.Lost(at, new ServerId(peer)));
                }
            }
            for (int more = 0; more < 4; more++) {
                List<ScriptStep> steps = new ArrayList<>(lost);
                if (more >= 2) {
                    steps.add(new ScriptStep.Elapse(at));
                }
                if (more % 2 == 1) {
                    steps.add(new ScriptStep.Heartbeat(at));
                }
                all.add(steps);
            }
        }
        all.sort(Comparator.comparingInt(List::size));
        return all;
    }

    /**
     * Sorts the outputs for comparison, because a role change is reported at the end of each step.
     */
    private static List<String> comparable(List<Output> outputs) {
        return outputs.stream()
                .map(output ->
                        output instanceof Output.Send(var to, var message)
                                ? to + " " + message.getClass()
                                : output.toString())
                .sorted()
                .toList();
    }

    /**
     * Strips the timers from the end of an encoding. They consist of a flag, the time origin in
     * eight bytes, and varints, the first of which is the elapsed time.
     */
    private byte[] withoutTimers(Bytes encoding, long origin) {
        byte[] all = encoding.toArray();
        int end = all.length;
        for (int number = 0; number < VARINTS_AFTER_NOW + 2 * servers; number++) {
            end--;
            while (all[end - 1] < 0) {
                end--;
            }
        }
        do {
            end--;
        } while (fixed(all, end) != origin && fixed(all, end) != 0);
        return Arrays.copyOf(all, end - Long.BYTES - 1);
    }

    private static long fixed(byte[] all, int end) {
        return ByteBuffer.wrap(all).getLong(end - Long.BYTES);
    }
}
