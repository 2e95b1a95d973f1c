/** The run with which the build creates the JVM's ahead-of-time cache for members. */
@NullMarked
package io.jangada.server.training;

import org.jspecify.annotations.NullMarked;
