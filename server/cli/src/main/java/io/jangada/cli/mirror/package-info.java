/**
 * The {@code make-mirror} command, which copies keys to another cluster and replays their changes.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.mirror;

import org.jspecify.annotations.NullMarked;
