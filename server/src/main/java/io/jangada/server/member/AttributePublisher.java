package io.jangada.server.member;

import io.jangada.kv.Result;
import io.jangada.node.Outcome;
import io.jangada.raft.ServerId;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.etcd.state.ClusterQuota;
import io.jangada.server.etcd.state.MemberAttributes;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.StoreEventLog;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Publishes this member's name, priority, client URLs and quota through the log, and logs why the
 * quota in effect differs from a member's flag. A thread polls for changes, because the quota to
 * publish depends on the cluster version and on the conversion of the store.
 */
final class AttributePublisher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AttributePublisher.class.getName());

    /** The cluster version from which the attributes contain the quota. */
    private static final int QUOTA_VERSION = 2;

    private static final long POLL_MILLIS = 250;

    private final ServerConfig config;
    private final Replica replica;
    private final MemberAttributes attributes;
    private final ClusterQuota quota;
    private final List<String> clientUrls;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    // Owned by the caller of start, and then by the polling thread.
    private String loggedDifference = "";

    AttributePublisher(
            ServerConfig config, Replica replica, MemberAttributes attributes, ClusterQuota quota) {
        this.config = config;
        this.replica = replica;
        this.attributes = attributes;
        this.quota = quota;
        this.clientUrls = MemberUrl.texts(config.advertiseClientUrls());
    }

    /** Publishes the attributes unless they are current, and waits. Returns whether they are. */
    boolean publish() {
        long quotaBytes = replica.clusterVersion() < QUOTA_VERSION ? 0 : quota.bytesToPublish();
        int priority = config.leaderPriority();
        if (replica.memberView()
                .hasPublished(replica.self(), priority, config.name(), clientUrls, quotaBytes)) {
            return true;
        }
        CompletableFuture<Outcome<Result>> outcome = new CompletableFuture<>();
        replica.publishAttributes(
                priority, config.name(), clientUrls, quotaBytes, outcome::complete);
        return outcome.join() instanceof Outcome.Applied;
    }

    /** Keeps the attributes current from now on. Call it when the member has caught up. */
    void start() {
        if (started.getAndSet(true)) {
            return;
        }
        if (config.isQuotaSet()
                && replica.clusterVersion() < QUOTA_VERSION
                && quota.ownBytes() < config.quotaBytes()) {
            LOG.log(
                    Level.WARNING,
                    ("--quota-backend-bytes is lowered to %d, which is 40%% of the heap, until the"
                                    + " cluster version is 2 and the store is on disk")
                            .formatted(quota.ownBytes()));
        }
        logDifference();
        Thread.ofPlatform().daemon().name("jangada-attributes").start(this::poll);
    }

    private void poll() {
        try {
            while (!closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                // Only the quota can change, and a lower version does not publish it.
                if (replica.clusterVersion() >= QUOTA_VERSION && publish()) {
                    logDifference();
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void logDifference() {
        SortedMap<ServerId, Long> published = quota.published();
        String difference =
                Set.copyOf(published.values()).size() <= 1
                        ? ""
                        : published.entrySet().stream()
                                .map(each -> describe(each.getKey(), each.getValue()))
                                .collect(Collectors.joining(", "));
        if (difference.equals(loggedDifference)) {
            return;
        }
        loggedDifference = difference;
        String effective = describe(quota.effectiveBytes());
        if (difference.isEmpty()) {
            LOG.log(Level.INFO, "all members have the same quota again: " + effective);
        } else {
            LOG.log(
                    Level.WARNING,
                    ("the members' quotas differ, so the lowest applies, %s: %s; give all members"
                                    + " the same --quota-backend-bytes")
                            .formatted(effective, difference));
        }
    }

    private String describe(ServerId member, long bytes) {
        return StoreEventLog.label(attributes.name(member), member) + " has " + describe(bytes);
    }

    private static String describe(long bytes) {
        return bytes == ClusterQuota.NONE ? "none" : bytes + " bytes";
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
