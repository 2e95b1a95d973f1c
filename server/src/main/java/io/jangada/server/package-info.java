/**
 * The process of a member. Read {@link io.jangada.server.Main}, {@code Config} (what it is told),
 * {@code Member} (what starts and stops, in which order), {@code Frontend} (where clients come in).
 */
@NullMarked
package io.jangada.server;

import org.jspecify.annotations.NullMarked;
