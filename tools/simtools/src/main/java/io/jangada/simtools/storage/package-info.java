/**
 * The scoreboard rows that test a member's files exhaustively: {@code WalPowerCutRow}, {@code
 * FileCorruptionRow} and {@code CorruptionMatrixRow}. Each is a {@code ScoreboardRow}, which
 * consists of independent parts whose results are collected in a {@code RowTally}.
 */
@NullMarked
package io.jangada.simtools.storage;

import org.jspecify.annotations.NullMarked;
