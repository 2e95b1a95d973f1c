package io.jangada.simtools.explore.model;

import java.util.List;

/**
 * Selects the state-space reductions. simtools/EXPLORE.md explains why each is sound.
 *
 * @param symmetry states that differ only in server ids count as one
 * @param independence two independent moves are made in one order only
 * @param dead messages that can no longer have an effect are removed
 * @param idle a message is not delivered if it changes nothing and gets no response
 * @param silence leader stickiness is off, so every server is always willing to vote
 * @param promises pre-votes are granted at once, without messages
 * @param hearsay any server may learn any durable term at any time, so messages that could only
 *     carry a term are removed
 * @param votes a vote message stays in flight after delivery, so it may arrive any number of times
 * @param prompt a server with a pending hard state persists it first, unless the order matters
 */
public record Reductions(
        boolean symmetry,
        boolean independence,
        boolean dead,
        boolean idle,
        boolean silence,
        boolean promises,
        boolean hearsay,
        boolean votes,
        boolean prompt) {
    public static final Reductions ALL =
            new Reductions(true, true, true, true, true, true, true, true, true);
    public static final Reductions NONE =
            new Reductions(false, false, false, false, false, false, false, false, false);

    private static final List<String> NAMES =
            List.of(
                    "symmetry",
                    "independence",
                    "dead",
                    "idle",
                    "silence",
                    "promises",
                    "hearsay",
                    "votes",
                    "prompt");

    /** Returns those of these reductions whose assumptions hold for {@code feature}. */
    public Reductions soundFor(ModelFeature feature) {
        return switch (feature) {
            case REPLICATION -> this;
            // A lease relies on leader stickiness.
            case FAILOVER, TRANSFER -> without("symmetry").without("silence");
            // The servers begin with different parts, and some rules break ties by id.
            default -> without("symmetry");
        };
    }

    /** Returns these reductions without the named one. */
    public Reductions without(String name) {
        int left = NAMES.indexOf(name);
        if (left < 0) {
            throw new IllegalArgumentException("no such reduction: " + name);
        }
        return new Reductions(
                symmetry && left != 0,
                independence && left != 1,
                dead && left != 2,
                idle && left != 3,
                silence && left != 4,
                promises && left != 5,
                hearsay && left != 6,
                votes && left != 7,
                prompt && left != 8);
    }
}
