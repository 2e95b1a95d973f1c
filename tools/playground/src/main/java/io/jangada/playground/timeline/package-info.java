/**
 * What the page draws: the states, messages and events of a run or a file, as records that are sent
 * as JSON.
 */
@NullMarked
package io.jangada.playground.timeline;

import org.jspecify.annotations.NullMarked;
