package io.jangada.testing.cluster;

import java.util.List;

/** Where the members of a cluster run. By default, all run directly on loopback. */
public interface MemberHosts {
    MemberHosts LOOPBACK = new MemberHosts() {};

    /** Returns the address on which a member listens. */
    default String host(int member) {
        return "127.0.0.1";
    }

    /** Returns the command prefix that runs a program where the member runs. */
    default List<String> commandPrefix(int member) {
        return List.of();
    }
}
