package io.jangada.playground.timeline;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Collection;
import java.util.List;

/** The words for servers, configurations and ranges of entries. */
public final class ServerNames {
    private static final int HEX_DIGITS = 6;

    private ServerNames() {}

    /** Returns a name such as S3 for a simulated server, and the start of a real member's id. */
    public static String of(ServerId id) {
        if (id.value() > 0 && id.value() < 100) {
            return "S" + id.value();
        }
        String hex = id.toString();
        return hex.substring(0, Math.min(hex.length(), HEX_DIGITS));
    }

    static List<String> of(Collection<ServerId> ids) {
        return ids.stream().map(ServerNames::of).toList();
    }

    /** Returns the names separated by commas. */
    public static String list(Collection<ServerId> ids) {
        return String.join(", ", of(ids));
    }

    static String configuration(Members members) {
        if (members.voters().isEmpty()) {
            return "no configuration";
        }
        String voters =
                members.isJoint()
                        ? "old voters %s and new voters %s"
                                .formatted(list(members.outgoing()), list(members.voters()))
                        : "voters " + list(members.voters());
        return members.learners().isEmpty()
                ? voters
                : voters + "; learners " + list(members.learners());
    }

    /** Returns "entry 3" or "entries 3 to 5". */
    public static String entries(long first, long last) {
        return first == last ? "entry " + first : "entries " + first + " to " + last;
    }
}
