package io.jangada.spring;

import io.jangada.embedded.RaftNodeBuilder;

/** A bean that changes the member's builder after the properties are applied, in bean order. */
@FunctionalInterface
public interface RaftNodeCustomizer {
    /** Changes settings. It must not start the member. */
    void customize(RaftNodeBuilder<?> builder);
}
