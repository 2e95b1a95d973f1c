package io.jangada.client;

import java.util.List;

/** The members of the cluster, as reported by one of them. */
public record Members(Result.Header header, List<Member> members) {

    public Members {
        members = List.copyOf(members);
    }

    /** A newly added member, and the member list that includes it. */
    public record Added(Member member, Members all) {}

    /**
     * One member. Its name and client URLs are empty until it has started for the first time.
     *
     * @param id an unsigned number
     */
    public record Member(
            long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {

        public Member {
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }
    }
}
