/** Fake servers and process helpers that the tests of the client and the command line share. */
@NullMarked
package io.jangada.client.testing;

import org.jspecify.annotations.NullMarked;
