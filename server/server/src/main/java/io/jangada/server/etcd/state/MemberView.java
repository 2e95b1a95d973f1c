package io.jangada.server.etcd.state;

import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The member list as clients see it: the Raft configuration joined with the attributes that members
 * have published. Thread-safe.
 *
 * @param configurations supplies the current configuration
 * @param initialAddresses the initial peer URLs, used for members whose URLs the configuration does
 *     not contain
 */
public record MemberView(
        Supplier<Members> configurations, MemberAttributes attributes, Addresses initialAddresses) {

    /**
     * One member of the cluster.
     *
     * @param name empty, like the client URLs, until the member has started once
     * @param voting whether the member is a voter, or becomes one as soon as it has caught up
     */
    public record MemberInfo(
            ServerId id,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            boolean voting) {
        public MemberInfo {
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }

        public boolean isStarted() {
            return !name.isEmpty();
        }
    }

    /** The configuration in effect on this member. */
    public Members members() {
        return configurations.get();
    }

    /** Returns the members, ordered by ID. */
    public List<MemberInfo> entries() {
        return entries(members());
    }

    public List<MemberInfo> entries(Members configuration) {
        Addresses addresses = addresses(configuration);
        return configuration.all().stream().map(id -> entry(configuration, addresses, id)).toList();
    }

    public @Nullable MemberInfo entry(ServerId id) {
        Members configuration = members();
        return configuration.all().contains(id)
                ? entry(configuration, addresses(configuration), id)
                : null;
    }

    /** Returns the peer URLs of the members in {@code configuration}. */
    public Addresses addresses(Members configuration) {
        TreeMap<ServerId, List<String>> all = new TreeMap<>(initialAddresses.urls());
        try {
            all.putAll(Addresses.of(configuration).urls());
        } catch (Malformed malformed) {
            // No member proposes malformed addresses. The initial ones are better than none.
            System.getLogger(MemberView.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "the peer URLs in the cluster configuration cannot be decoded, using"
                                    + " the initial ones: "
                                    + malformed.what());
        }
        all.keySet().retainAll(configuration.all());
        return new Addresses(all);
    }

    private MemberInfo entry(Members configuration, Addresses addresses, ServerId id) {
        PublishAttributes published = attributes.get(id);
        return new MemberInfo(
                id,
                published == null ? "" : published.name(),
                addresses.urls().getOrDefault(id, List.of()),
                published == null ? List.of() : published.clientUrls(),
                configuration.isVoter(id) || configuration.joining().contains(id));
    }

    /** Returns whether these are the attributes that their member published last. */
    public boolean hasPublished(PublishAttributes wanted) {
        return wanted.equals(attributes.get(wanted.member()));
    }

    /**
     * Returns whether member {@code id} is a learner that stays one until it is promoted
     * explicitly.
     */
    public boolean isLearner(ServerId id) {
        Members configuration = members();
        return configuration.learners().contains(id) && !configuration.joining().contains(id);
    }
}
