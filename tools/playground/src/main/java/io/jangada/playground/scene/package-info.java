/** The guided scenes, and the description of a run that a link carries. */
@NullMarked
package io.jangada.playground.scene;

import org.jspecify.annotations.NullMarked;
