package io.jangada.simtools.explore.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Message;
import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.ModelMessage;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.Reductions;
import io.jangada.simtools.explore.model.ServerState;
import io.jangada.simtools.explore.model.ServerTransition;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tests the assumptions behind the reductions on every pair of a server state and a message in a
 * small model, including pairs that never meet.
 */
@Tag("long")
final class ReductionsTest {
    private static final ModelBounds BOUNDS =
            ModelBounds.parse("servers=3 terms=2 entries=1 crashes=1 heartbeats=1");
    private static final int STATES = 10_000;

    /** Stops early, because only the variety of server states matters here. */
    private static ServerTransitions explored(Reductions reductions) {
        ModelChecker explorer = new ModelChecker(BOUNDS, reductions);
        ModelCheckResult outcome = explorer.run((states, _, _, _) -> states < STATES);
        assertThat(outcome.violatedInvariant()).isNull();
        return explorer.servers();
    }

    /** Symmetry: renaming the servers commutes with every transition. */
    @Test
    void transitionsDoNotDependOnServerIds() {
        ServerTransitions servers = explored(Reductions.ALL);
        List<int[]> renamings = IdPermutations.all(3);
        int tried = 0;
        for (int[] pair : pairs(servers)) {
            if (pair[0] % 37 != 0) {
                continue;
            }
            ServerTransition turn =
                    servers.transition(
                            servers.states.value(pair[0]), MoveKind.DELIVER.event(pair[1]));
            for (int[] names : renamings.subList(1, 6)) {
                ServerTransition renamed = renamed(servers, pair[0], pair[1], names);
                assertThat(renamed.after().key()).isEqualTo(turn.after().renamed(names).key());
                assertThat(new HashSet<>(renamed.sent())).isEqualTo(renamed(turn.sent(), names));
                tried++;
            }
        }
        assertThat(tried).isGreaterThan(1000);
    }

    private static ServerTransition renamed(
            ServerTransitions servers, int local, int letter, int[] names) {
        int twin = servers.messages.intern(servers.messages.value(letter).renamed(names));
        return servers.transition(
                servers.states.value(local).renamed(names), MoveKind.DELIVER.event(twin));
    }

    private static Set<ModelMessage> renamed(List<ModelMessage> letters, int[] names) {
        Set<ModelMessage> renamed = new HashSet<>();
        letters.forEach(letter -> renamed.add(letter.renamed(names)));
        return renamed;
    }

    /** A dead reply changes nothing at its receiver and causes no message. */
    @Test
    void deadReplyHasNoEffect() {
        ServerTransitions servers = explored(Reductions.ALL);
        DeadMessageFilter dead = new DeadMessageFilter(BOUNDS.terms(), false);
        int found = 0;
        for (int[] pair : pairs(servers)) {
            ModelMessage letter = servers.messages.value(pair[1]);
            ServerState to = servers.states.value(pair[0]);
            if (isReply(letter) && dead.isDead(letter, to, to)) {
                assertThat(servers.effect(pair[0], MoveKind.DELIVER.event(pair[1])).idle())
                        .as("%s at %s", letter, to)
                        .isTrue();
                found++;
            }
        }
        assertThat(found).isGreaterThan(1000);
    }

    /** Pairs every interned server state with every interned message addressed to that server. */
    private static List<int[]> pairs(ServerTransitions servers) {
        List<int[]> pairs = new ArrayList<>();
        for (int local = 0; local < servers.states.count(); local++) {
            for (int letter = 0; letter < servers.messages.count(); letter++) {
                int to = servers.messages.value(letter).to();
                if (to == servers.states.value(local).self) {
                    pairs.add(new int[] {local, letter});
                }
            }
        }
        return pairs;
    }

    private static boolean isReply(ModelMessage letter) {
        return switch (letter.message()) {
            case Message.RequestVoteReply _,
                    Message.PreVoteReply _,
                    Message.AppendAccepted _,
                    Message.AppendRejected _,
                    Message.HeartbeatReply _ ->
                    true;
            default -> false;
        };
    }

    /**
     * A server with a pending hard state sends nothing, and any event before the hard state is
     * durable could equally come after.
     */
    @Test
    void eventsCommuteWithPersistingHardState() {
        ServerTransitions servers = explored(Reductions.ALL);
        int tried = 0;
        for (int[] pair : pairs(servers)) {
            int event = MoveKind.DELIVER.event(pair[1]);
            InternedTransition early = servers.effect(pair[0], event);
            if (servers.states.value(pair[0]).canSave && early.violation() == null) {
                assertThat(early.sent()).isEmpty();
                assertCommutes(servers, pair[0], event, early);
                tried++;
            }
        }
        assertThat(tried).isGreaterThan(1000);
    }

    private static void assertCommutes(
            ServerTransitions servers, int local, int event, InternedTransition early) {
        InternedTransition saved = servers.effect(local, MoveKind.SAVE.event());
        InternedTransition late = servers.effect(saved.next(), event);
        InternedTransition then = servers.effect(early.next(), MoveKind.SAVE.event());
        Set<Integer> sent = new HashSet<>();
        Arrays.stream(saved.sent()).forEach(sent::add);
        Arrays.stream(late.sent()).forEach(sent::add);
        assertThat(then.next()).as("%s", servers.states.value(local)).isEqualTo(late.next());
        assertThat(sent).containsAll(Arrays.stream(then.sent()).boxed().toList());
    }
}
