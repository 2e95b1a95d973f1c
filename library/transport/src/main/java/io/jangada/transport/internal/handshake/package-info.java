/** The hello, in which two members check each other's cluster, identity, boot and versions. */
@NullMarked
package io.jangada.transport.internal.handshake;

import org.jspecify.annotations.NullMarked;
