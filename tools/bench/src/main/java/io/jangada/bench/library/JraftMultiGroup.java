package io.jangada.bench.library;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;

import org.rocksdb.RocksDB;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Tunes jraft for many groups. Some settings are global, so a JVM can have only one such cluster.
 */
final class JraftMultiGroup {
    /** jraft sends ten heartbeats in this time to each follower of each group. */
    private static final int ELECTION_TIMEOUT_MILLIS = 5000;

    /** Each node preallocates four rings. One has room for twice all the commands in flight. */
    private static final int DISRUPTOR_SLOTS = 2048;

    private static final long DEFAULT_WRITE_BUFFER_BYTES = 128 << 20;
    private static final long WRITE_BUFFER_BYTES_MIN = 8 << 20;
    private static final int RPC_THREADS = 32;

    JraftMultiGroup(int groups) {

        // All nodes share this pool, which has no queue and drops a callback when it is full.
        System.setProperty(
                "jraft.closure.threadpool.size.max", Integer.toString(100 + 20 * groups));
        RocksDB.loadLibrary();
        sizeLogStorage(groups);
    }

    /** As in RheaKV, the groups of a host share one executor for the requests to its port. */
    Executor newRpcExecutor() {
        return Executors.newFixedThreadPool(
                RPC_THREADS, Thread.ofPlatform().name("jraft-rpc-", 0).daemon().factory());
    }

    /** Each node has its own RocksDB, which preallocates a file of its write buffer's size. */
    private static void sizeLogStorage(int groups) {
        long bytes = Math.max(WRITE_BUFFER_BYTES_MIN, DEFAULT_WRITE_BUFFER_BYTES / groups);
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
                RocksDBLogStorage.class,
                StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions()
                        .setWriteBufferSize(bytes));
    }

    void configure(NodeOptions options) {
        options.setElectionTimeoutMs(ELECTION_TIMEOUT_MILLIS);
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        // The pool belongs to one node, and adds a thread for each response up to a third of this.
        options.setRpcProcessorThreadPoolSize(6);
        options.getRaftOptions().setDisruptorBufferSize(DISRUPTOR_SLOTS);
        options.getRaftOptions().setOpenStatistics(false);
    }
}
