package io.jangada.simtools.explore.model;

import io.jangada.raft.Snapshot;

import java.util.ArrayList;
import java.util.List;

/**
 * The size of a model: the bounds within which the model checker explores.
 *
 * @param servers number of servers, 1 to 5
 * @param terms highest term in which a server may campaign
 * @param entries number of commands that clients propose, in addition to each leader's no-op
 * @param crashes number of power cuts, each followed by a restart
 * @param duplicates number of messages that are delivered twice
 * @param drops number of messages whose loss is reported to the sender; any other message may be
 *     delayed forever anyway
 * @param heartbeats number of heartbeats and empty AppendEntries that are delivered; with 0 the
 *     heartbeat timer never fires either
 * @param requests number of membership changes, snapshots, reads, wipes, transfers, promotions,
 *     polls, damaged entries, requests for a copy, or requests to go quiet and to wake, whichever
 *     the feature has
 */
public record ModelBounds(
        int servers,
        int terms,
        int entries,
        int crashes,
        int duplicates,
        int drops,
        int heartbeats,
        ModelFeature feature,
        int requests) {
    private static final int SERVERS_MAX = 5;

    /** Limit of each event counter, so that all counters of a state fit in one int. */
    private static final int EVENTS_MAX = 15;

    public ModelBounds {
        require("servers", servers, 1, SERVERS_MAX);
        require("terms", terms, 1, EVENTS_MAX);
        require("entries", entries, 0, 7);
        require("crashes", crashes, 0, EVENTS_MAX);
        require("duplicates", duplicates, 0, EVENTS_MAX);
        require("drops", drops, 0, EVENTS_MAX);
        require("heartbeats", heartbeats, 0, EVENTS_MAX);
        require("requests", requests, 0, EVENTS_MAX);
        if (feature != ModelFeature.REPLICATION && servers != 3) {
            throw new IllegalArgumentException(
                    "the feature " + feature + " needs 3 servers, not " + servers);
        }
        if ((feature == ModelFeature.REPAIR || feature == ModelFeature.SUSPECT) && crashes > 0) {
            throw new IllegalArgumentException(
                    "the feature "
                            + feature
                            + " does not model a power cut after the damage; crashes must be 0");
        }
    }

    private static void require(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " must be from " + min + " to " + max + ", not " + value);
        }
    }

    /**
     * Parses text such as {@code feature=read terms=2 requests=1}. The defaults are replication,
     * three servers, one term and 0 for every other bound.
     */
    public static ModelBounds parse(String text) {
        int[] values = {3, 1, 0, 0, 0, 0, 0, 0};
        ModelFeature feature = ModelFeature.REPLICATION;
        for (String word : text.trim().split("\\s+", -1)) {
            if (word.startsWith(FEATURE)) {
                feature = ModelFeature.parse(word.substring(FEATURE.length()));
                continue;
            }
            int equals = word.indexOf('=');
            int name = NAMES.indexOf(equals < 0 ? word : word.substring(0, equals));
            if (name < 0 || equals < 0) {
                throw new IllegalArgumentException("not a bound: " + word);
            }
            values[name] = Integer.parseInt(word.substring(equals + 1));
        }
        return new ModelBounds(
                values[0], values[1], values[2], values[3], values[4], values[5], values[6],
                feature, values[7]);
    }

    private static final String FEATURE = "feature=";
    private static final List<String> NAMES =
            List.of(
                    "servers",
                    "terms",
                    "entries",
                    "crashes",
                    "duplicates",
                    "drops",
                    "heartbeats",
                    "requests");

    /** Returns the configuration that is in effect after the first {@code count} entries. */
    public ModelMembers membersAt(long[] log, long count) {
        for (int i = (int) count - 1; i >= 0; i--) {
            ModelMembers members = PackedEntry.members(log[i]);
            if (members != null) {
                return members;
            }
        }
        int all = (2 << servers) - 2;
        int learners = feature.changesMembers() ? 1 << servers : 0;
        return new ModelMembers(all & ~learners, 0, learners);
    }

    boolean isReadmitted(int server) {
        return feature == ModelFeature.READMISSION && server == InitialState.LAGGING;
    }

    /** Whether {@code server} applies entries only by a move. It never loses power. */
    public boolean isSlow(int server) {
        return feature.hasSlowServer() && server == InitialState.LAGGING;
    }

    /** Returns the label of a snapshot of the first {@code count} entries. */
    public Snapshot snapshotAt(long[] log, long count) {
        ModelMembers members = membersAt(log, count);
        return new Snapshot(
                count,
                PackedEntry.termAt(log, count),
                feature == ModelFeature.PROMOTION
                        ? members.toJoiningMembers()
                        : members.toMembers());
    }

    /** Returns all bounds in the form that {@link #parse} reads. */
    @Override
    public String toString() {
        int[] values = {servers, terms, entries, crashes, duplicates, drops, heartbeats};
        List<String> words = new ArrayList<>();
        for (int i = 0; i < values.length; i++) {
            words.add(NAMES.get(i) + "=" + values[i]);
        }
        if (feature != ModelFeature.REPLICATION) {
            words.addFirst(FEATURE + feature);
            words.add("requests=" + requests);
        }
        return String.join(" ", words);
    }
}
