/** The state behind {@code Timers}. It uses no type of the API, which creates it. */
@NullMarked
package io.jangada.node.internal.timer.table;

import org.jspecify.annotations.NullMarked;
