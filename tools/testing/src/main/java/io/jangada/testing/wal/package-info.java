/**
 * {@code WalHarness} drives the real write-ahead log and maintains a {@code WalModel} of what it
 * must contain; {@code WalRecoveryChecker} compares the two. The simulator and the tests of the
 * module {@code node} both compile this source.
 */
@NullMarked
package io.jangada.testing.wal;

import org.jspecify.annotations.NullMarked;
