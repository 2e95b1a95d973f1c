/** Runs a {@link io.jangada.embedded.RaftNode} in a Spring Boot application. */
@NullMarked
package io.jangada.spring;

import org.jspecify.annotations.NullMarked;
