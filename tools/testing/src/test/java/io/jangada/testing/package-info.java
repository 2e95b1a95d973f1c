/** The support that the tests of several modules share. Each module compiles it into its tests. */
@NullMarked
package io.jangada.testing;

import org.jspecify.annotations.NullMarked;
