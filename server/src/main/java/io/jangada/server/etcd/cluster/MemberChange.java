package io.jangada.server.etcd.cluster;

import io.jangada.node.boot.Readmission;
import io.jangada.node.boot.Readmissions;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.state.EtcdIds;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.transport.Address;
import io.jangada.transport.Addresses;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

/** A membership change that a client has requested. */
sealed interface MemberChange {
    ServerId id();

    /**
     * Adds a member. It joins without a vote and is promoted automatically when it has caught up,
     * so that adding it never costs the quorum. A learner is not promoted automatically.
     */
    record Add(ServerId id, List<String> peerUrls, boolean learner) implements MemberChange {
        /**
         * Derives the member ID from {@code peerUrls} and the time. Whole seconds, which etcd uses,
         * would give a member that is removed and at once added again its removed ID.
         */
        static Add create(Instant time, List<String> peerUrls, boolean learner) {
            String seed = String.join("", peerUrls) + time;
            ServerId id = new ServerId(EtcdIds.of(seed.getBytes(StandardCharsets.UTF_8)));
            return new Add(id, peerUrls, learner);
        }
    }

    record Remove(ServerId id) implements MemberChange {}

    /** Replaces a member's peer URLs. */
    record Update(ServerId id, List<String> peerUrls) implements MemberChange {}

    /** Promotes a learner to a voter. */
    record Promote(ServerId id) implements MemberChange {}

    /** Makes one copy of a refused data directory the member. */
    record Readmit(ServerId id, Readmission readmission) implements MemberChange {}

    /** Returns whether the configuration {@code current} already reflects this change. */
    default boolean isDone(Members current, MemberView memberView) {
        return switch (this) {
            case Add add -> current.all().contains(add.id);
            case Remove remove -> !current.all().contains(remove.id);
            case Update update ->
                    update.peerUrls.equals(memberView.addresses(current).urls().get(update.id));
            case Promote promote -> current.isVoter(promote.id);
            case Readmit readmit ->
                    readmit.readmission.equals(Readmissions.of(current).get(readmit.id));
        };
    }

    /** Returns the configuration that results from applying this change to {@code current}. */
    default Members applyTo(Members current, MemberView memberView) {
        return Readmissions.carryOver(current, change(current, memberView));
    }

    private Members change(Members current, MemberView memberView) {
        return switch (this) {
            case Add add ->
                    (add.learner ? current.withLearner(add.id) : current.withJoining(add.id))
                            .withAddresses(
                                    memberView
                                            .addresses(current)
                                            .with(add.id, add.peerUrls)
                                            .encode());
            case Remove remove ->
                    current.without(remove.id)
                            .withAddresses(
                                    memberView
                                            .addresses(current)
                                            .with(remove.id, List.of())
                                            .encode());
            case Update update ->
                    current.withAddresses(
                            memberView
                                    .addresses(current)
                                    .with(update.id, update.peerUrls)
                                    .encode());
            case Promote promote -> current.promote(promote.id);
            case Readmit readmit -> Readmissions.with(current, readmit.id, readmit.readmission);
        };
    }

    /**
     * Returns the URLs sorted, as etcd stores them. Returns an empty list if there are too many, or
     * if one is not {@code http://host:port} or {@code https://host:port}.
     */
    static List<String> normalizeUrls(List<String> texts) {
        List<String> urls = texts.stream().map(String::strip).sorted().distinct().toList();
        boolean valid =
                urls.size() <= Addresses.URLS_MAX && urls.stream().allMatch(MemberChange::isUrl);
        return valid ? urls : List.of();
    }

    private static boolean isUrl(String text) {
        return Bytes.utf8(text).size() <= Addresses.URL_BYTES_MAX && Address.of(text) != null;
    }
}
