package io.jangada.sim.internal.script;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A sequence of steps for a few Raft cores that start empty.
 *
 * @param instantDisk whether every write is durable as soon as it is issued
 */
public record StepScript(
        int servers, Settings settings, boolean instantDisk, List<ScriptStep> steps) {
    /** The settings of a scenario that specifies none. */
    public static final Settings DEFAULT_SETTINGS = Settings.of(100, 1000);

    StepScript withSteps(List<ScriptStep> others) {
        return new StepScript(servers, settings, instantDisk, others);
    }

    StepScript withSettings(Settings others) {
        return new StepScript(servers, others, instantDisk, steps);
    }

    StepScript withInstantDisk() {
        return new StepScript(servers, settings, true, steps);
    }

    /**
     * Returns this script with each {@link ScriptStep.Campaign} replaced by an explicit exchange of
     * pre-votes.
     */
    StepScript withExplicitPreVotes() {
        List<ScriptStep> all = new ArrayList<>();
        for (ScriptStep step : steps) {
            if (step instanceof ScriptStep.Campaign(var at)) {
                campaign(at, all);
            } else {
                all.add(step);
            }
        }
        return withSteps(all);
    }

    private void campaign(ServerId at, List<ScriptStep> all) {
        List<ServerId> others = new ArrayList<>();
        for (int other = 1; other <= servers; other++) {
            if (other != at.value()) {
                others.add(new ServerId(other));
            }
        }
        others.forEach(other -> all.add(new ScriptStep.Silence(other)));
        all.add(new ScriptStep.Elapse(at));
        Message request = new Message.PreVote(0, 0, 0);
        others.forEach(other -> all.add(new ScriptStep.Deliver(at, other, request, 0)));
        Message response = new Message.PreVoteReply(0, true);
        others.forEach(other -> all.add(new ScriptStep.Deliver(other, at, response, 0)));
    }

    /** Returns this script without server {@code gone}; higher ids move down by one. */
    StepScript withoutServer(ServerId gone) {
        UnaryOperator<ServerId> name =
                id -> id.compareTo(gone) < 0 ? id : new ServerId(id.value() - 1);
        List<ScriptStep> left =
                steps.stream()
                        .filter(step -> !ScriptStep.concerns(step, gone))
                        .map(step -> ScriptStep.renamed(step, name))
                        .toList();
        return new StepScript(servers - 1, settings, instantDisk, left);
    }

    /** Executes every step that is possible, up to the first violation. */
    public ScriptRun run() {
        return new ScriptedCluster(this, /* byPosition= */ false, null).run();
    }
}
