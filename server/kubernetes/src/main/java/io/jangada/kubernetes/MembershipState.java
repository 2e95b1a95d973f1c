package io.jangada.kubernetes;

import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the pods tell each other through their ConfigMap, which outlives their volumes. Immutable.
 * Release 0.6.0 has left only the keys {@code founded} and {@code join.POD}.
 *
 * @param entries the data of the ConfigMap; numbers are hexadecimal, and a malformed one counts as
 *     absent
 */
public record MembershipState(Map<String, String> entries) {
    /** Present once a cluster has existed. */
    private static final String FOUNDED = "founded";

    /** The cluster ID and the incarnations of the {@link ReleaseHistory}. */
    private static final String HISTORY = "history";

    /** The incarnation of the last forced directory. Until it records a history, no other may. */
    private static final String FORCED_BY = "forced-by";

    /** The member ID under which a pod asks to join. */
    private static final String JOIN = "join.";

    /** The ID of the removed member whose data that pod holds. */
    private static final String FORMER = "former.";

    /** The same ID, once the leader has found it among the removed ones. */
    private static final String REMOVED = "removed.";

    /** The ID of a member that followed the leader's log when its pod was scaled away. */
    private static final String IN_SYNC = "in-sync.";

    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]{1,16}");

    public MembershipState {
        entries = Collections.unmodifiableMap(new TreeMap<>(entries));
    }

    public boolean isFounded() {
        return entries.containsKey(FOUNDED);
    }

    MembershipState asFounded() {
        return with(FOUNDED, "true");
    }

    @Nullable ReleaseHistory history() {
        List<Long> numbers =
                Stream.of(entries.getOrDefault(HISTORY, "").split(" ", -1))
                        .map(MembershipState::parse)
                        .toList();
        return numbers.contains(0L)
                ? null
                : new ReleaseHistory(numbers.getFirst(), numbers.subList(1, numbers.size()));
    }

    /** Whether the release is known to serve the history of {@code data}. */
    boolean includes(PodVolume.Data data) {
        ReleaseHistory history = history();
        return history != null && history.includes(data);
    }

    /**
     * Whether the release serves, or is reserved for, another history than that of {@code data}.
     */
    boolean excludes(PodVolume.Data data) {
        ReleaseHistory history = history();
        if (history == null) {
            return wasForced() && !isReservedFor(data);
        }
        return data.awaitsFirstPeer()
                ? history.clusterId() != data.record().clusterId()
                : !history.includes(data);
    }

    /**
     * Adds a member's directory to the history, or begins the history with it, unless it is
     * excluded.
     */
    MembershipState withMember(PodVolume.Data data) {
        if (excludes(data) || data.awaitsFirstPeer()) {
            return this;
        }
        ReleaseHistory history = history();
        return history == null
                ? withHistory(ReleaseHistory.of(data)).asFounded()
                : withHistory(history.with(data));
    }

    /**
     * The directories that are restored from one backup form one history, until it has a leader.
     */
    MembershipState withRestoredMember(PodVolume.Data data) {
        ReleaseHistory history = Objects.requireNonNullElse(history(), ReleaseHistory.of(data));
        return isFounded() || history.clusterId() != data.record().clusterId()
                ? this
                : withHistory(history.with(data));
    }

    private MembershipState withHistory(ReleaseHistory history) {
        return with(
                HISTORY,
                Stream.concat(Stream.of(history.clusterId()), history.incarnations().stream())
                        .map(Long::toHexString)
                        .collect(Collectors.joining(" ")));
    }

    /** The state in which only the cluster that is forced on {@code data} may run. */
    static MembershipState reservedFor(PodVolume.Data data) {
        return new MembershipState(Map.of(FORCED_BY, Long.toHexString(data.incarnation())))
                .asFounded();
    }

    boolean isReservedFor(PodVolume.Data data) {
        return parse(entries.get(FORCED_BY)) == data.incarnation() && history() == null;
    }

    boolean wasForced() {
        return parse(entries.get(FORCED_BY)) != 0;
    }

    @Nullable ServerId joinRequest(String pod) {
        return memberId(JOIN + pod);
    }

    @Nullable ServerId formerMember(String pod) {
        return memberId(FORMER + pod);
    }

    MembershipState withJoinRequest(String pod, ServerId id, @Nullable ServerId former) {
        return with(JOIN + pod, Long.toHexString(id.value()))
                .with(FORMER + pod, former == null ? null : Long.toHexString(former.value()));
    }

    MembershipState withoutJoinRequest(String pod) {
        return with(JOIN + pod, null).with(FORMER + pod, null).with(REMOVED + pod, null);
    }

    MembershipState withConfirmedRemoval(String pod, ServerId former) {
        return with(REMOVED + pod, Long.toHexString(former.value()));
    }

    @Nullable ServerId leavingInSync(String pod) {
        return memberId(IN_SYNC + pod);
    }

    MembershipState withLeavingInSync(String pod, @Nullable ServerId id) {
        return with(IN_SYNC + pod, id == null ? null : Long.toHexString(id.value()));
    }

    MembershipState withNoneInSync() {
        Map<String, String> next = new TreeMap<>(entries);
        next.keySet().removeIf(key -> key.startsWith(IN_SYNC));
        return new MembershipState(next);
    }

    /** Whether the cluster remembers a removal at which it had all that the member has. */
    boolean isRemovalConfirmed(String pod, ServerId former) {
        return former.equals(leavingInSync(pod)) && former.equals(memberId(REMOVED + pod));
    }

    private MembershipState with(String key, @Nullable String value) {
        Map<String, String> next = new TreeMap<>(entries);
        if (value == null) {
            next.remove(key);
        } else {
            next.put(key, value);
        }
        return new MembershipState(next);
    }

    private @Nullable ServerId memberId(String key) {
        long id = parse(entries.get(key));
        return id == 0 ? null : new ServerId(id);
    }

    private static long parse(@Nullable String text) {
        return text != null && NUMBER.matcher(text).matches()
                ? Long.parseUnsignedLong(text, 16)
                : 0;
    }
}
