/** The constants of the peer protocol, which both the settings and the codecs need. */
@NullMarked
package io.jangada.transport.internal.protocol;

import org.jspecify.annotations.NullMarked;
