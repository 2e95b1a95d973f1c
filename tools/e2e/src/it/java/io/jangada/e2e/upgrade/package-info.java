/** Upgrades from the released versions. */
@NullMarked
package io.jangada.e2e.upgrade;

import org.jspecify.annotations.NullMarked;
