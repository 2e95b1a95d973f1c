/**
 * JMH microbenchmarks: {@link StepBench} for the Raft core, {@link JournalBench} for the
 * write-ahead log and {@link StoreBench} for the key-value store. JMH requires non-final classes
 * with public members.
 */
@NullMarked
package io.jangada.bench.micro;

import org.jspecify.annotations.NullMarked;
