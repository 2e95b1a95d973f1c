/**
 * A call as its checks and its service see it, whether gRPC or JSON carries it. Start with {@link
 * ServiceMethod} and {@link ServiceCall}.
 */
@NullMarked
package io.jangada.frontend.call;

import org.jspecify.annotations.NullMarked;
