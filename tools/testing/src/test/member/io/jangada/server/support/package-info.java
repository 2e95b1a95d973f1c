/** Members in the test's own JVM, and their clients. */
@NullMarked
package io.jangada.server.support;

import org.jspecify.annotations.NullMarked;
