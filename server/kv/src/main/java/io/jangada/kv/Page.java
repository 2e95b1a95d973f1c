package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One page of a range read.
 *
 * @param kvs the pairs, in key order
 * @param next the key at which the next page starts; null if this is the last page
 */
public record Page(List<KeyValue> kvs, @Nullable Key next) {}
