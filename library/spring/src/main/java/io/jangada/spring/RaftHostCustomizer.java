package io.jangada.spring;

import io.jangada.embedded.RaftHostBuilder;

/** A bean that changes the host's builder after the properties are applied, in bean order. */
@FunctionalInterface
public interface RaftHostCustomizer {
    /** Changes settings. It must not start the host. */
    void customize(RaftHostBuilder<?> builder);
}
