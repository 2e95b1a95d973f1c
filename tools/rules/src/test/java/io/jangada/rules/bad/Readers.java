package io.jangada.rules.bad;

import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Uses concurrency classes that the store may use for its readers, but the Raft core may not. */
public final class Readers {
    private final ConcurrentNavigableMap<String, String> map = new ConcurrentSkipListMap<>();

    public int size() {
        return map.size();
    }
}
