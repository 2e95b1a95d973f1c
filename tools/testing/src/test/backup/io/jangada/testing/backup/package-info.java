/** What the tests of backups share with those of the server. */
@NullMarked
package io.jangada.testing.backup;

import org.jspecify.annotations.NullMarked;
