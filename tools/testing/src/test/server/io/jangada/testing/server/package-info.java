/** What the unit tests of the server share with its end-to-end tests. */
@NullMarked
package io.jangada.testing.server;

import org.jspecify.annotations.NullMarked;
