package io.jangada.server.kubernetes;

import io.jangada.embedded.internal.host.SeedClient;
import io.jangada.server.config.StatefulSetConfig;
import io.jangada.transport.Joining;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Asks the members in the other pods for their committed configurations. It blocks. */
interface PeerSurvey {
    Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    /** Returns the responses by peer URL. The first one that passes {@code enough} is the last. */
    Map<String, Joining> ask(Predicate<Joining> enough);

    /** Whether a majority of some configuration responds, and none passes {@code listsMember}. */
    default boolean confirmsAbsence(Predicate<Joining> isRelevant, Predicate<Joining> listsMember) {
        Map<String, Joining> responses = ask(isRelevant.and(listsMember));
        List<Joining> relevant = responses.values().stream().filter(isRelevant).toList();
        return relevant.stream().noneMatch(listsMember)
                && relevant.stream().anyMatch(each -> SeedClient.hasMajority(each, responses));
    }

    /** Also asks pods beyond the number of replicas, which are members until they are removed. */
    static PeerSurvey of(StatefulSetConfig set, SeedClient seeds) {
        List<String> urls =
                IntStream.range(0, StatefulSetConfig.MEMBERS_MAX)
                        .filter(pod -> pod != set.ordinal())
                        .boxed()
                        .flatMap(pod -> set.peerUrls(pod).stream())
                        .toList();
        return enough -> seeds.askOnce(urls, new SeedClient.Query(0, enough, CALL_TIMEOUT));
    }
}
