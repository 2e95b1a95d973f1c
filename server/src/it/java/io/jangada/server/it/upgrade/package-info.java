/** Upgrades from the released versions. */
@NullMarked
package io.jangada.server.it.upgrade;

import org.jspecify.annotations.NullMarked;
