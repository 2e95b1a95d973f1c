package io.jangada.raft.internal;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.TreeSet;

/**
 * Parses a shorthand for configurations. {@code "1 2 4 / 1 2 3 + 5 6*"} is the joint configuration
 * with voters 1, 2 and 4, outgoing voters 1, 2 and 3, learner 5 and joining learner 6.
 */
public final class MembersNotation {
    private MembersNotation() {}

    public static Members parse(String notation) {
        TreeSet<ServerId> voters = new TreeSet<>();
        TreeSet<ServerId> outgoing = new TreeSet<>();
        TreeSet<ServerId> learners = new TreeSet<>();
        TreeSet<ServerId> joining = new TreeSet<>();
        TreeSet<ServerId> to = voters;
        for (String word : notation.split(" ", -1)) {
            switch (word) {
                case "/" -> to = outgoing;
                case "+" -> to = learners;
                default -> {
                    ServerId id = new ServerId(Long.parseLong(word.replace("*", "")));
                    to.add(id);
                    if (word.endsWith("*")) {
                        joining.add(id);
                    }
                }
            }
        }
        return new Members(voters, outgoing, learners, joining, Bytes.EMPTY);
    }

    static Members withAddresses(Members members, Bytes addresses) {
        return new Members(
                members.voters(),
                members.outgoing(),
                members.learners(),
                members.joining(),
                addresses);
    }
}
