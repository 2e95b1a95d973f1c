/**
 * A call as its service sees it, whether gRPC or JSON carries it. Start with {@link CallContext}.
 */
@NullMarked
package io.jangada.frontend.call;

import org.jspecify.annotations.NullMarked;
