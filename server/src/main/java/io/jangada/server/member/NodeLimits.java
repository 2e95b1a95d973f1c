package io.jangada.server.member;

import io.jangada.node.Config;

/** Scales the node's queues to the heap. No queue grows beyond the library's default. */
final class NodeLimits {
    private NodeLimits() {}

    /** Call {@link Config#withCommandBytesMax} afterwards, which makes room for two commands. */
    static Config fit(Config defaults, long heapBytes) {
        return new Config(
                defaults.self(),
                defaults.members(),
                defaults.group(),
                defaults.core(),
                defaults.proposalsMax(),
                Math.min(defaults.proposalBytesMax(), heapBytes / 8),
                defaults.readsMax(),
                defaults.commandBytesMax(),
                defaults.framesMax(),
                Math.min(defaults.frameBytesMax(), heapBytes / 8),
                Math.min(defaults.applyBytesMax(), heapBytes / 32),
                defaults.applyLagMax(),
                defaults.requestTimeout(),
                defaults.blackBoxBytes(),
                defaults.snapshots(),
                defaults.priority());
    }
}
