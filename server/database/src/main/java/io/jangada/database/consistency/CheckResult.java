package io.jangada.database.consistency;

import io.jangada.raft.ServerId;

import java.util.SortedMap;

/**
 * What one consistency check says about this member's store.
 *
 * @param index the log index after which the members have hashed their stores
 * @param hashes the hashes that are known so far, including this member's
 */
public record CheckResult(
        long index, CheckVerdict verdict, SortedMap<ServerId, StateHash> hashes) {}
