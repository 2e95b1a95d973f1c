/**
 * Simulates the continuous backup: the shipped spool, uploader, retention and replay, on a model of
 * the replicated log. Start with {@link io.jangada.simtools.backup.BackupSimulation}.
 */
@NullMarked
package io.jangada.simtools.backup;

import org.jspecify.annotations.NullMarked;
