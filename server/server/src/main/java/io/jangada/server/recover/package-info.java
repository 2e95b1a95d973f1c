/**
 * The decision of {@code jangada recover}, and its texts. Nothing here touches a file or the
 * network.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.server.recover;

import org.jspecify.annotations.NullMarked;
