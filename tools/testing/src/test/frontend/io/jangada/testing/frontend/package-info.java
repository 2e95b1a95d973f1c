/** What the tests of the frontend share with those of the server. */
@NullMarked
package io.jangada.testing.frontend;

import org.jspecify.annotations.NullMarked;
