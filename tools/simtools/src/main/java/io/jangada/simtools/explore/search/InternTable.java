package io.jangada.simtools.explore.search;

import io.jangada.raft.Bytes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Interns values: gives each distinct value a number, from 0 in order of arrival. Also caches the
 * number of each value under each permutation of server ids.
 */
final class InternTable<T> {

    private final Function<T, byte[]> key;
    private final BiFunction<T, int[], T> rename;
    private final List<int[]> renamings;
    private final Map<Bytes, Integer> numbers = new HashMap<>();
    private final List<T> values = new ArrayList<>();
    private int[] renamed = new int[1024];

    InternTable(Function<T, byte[]> key, BiFunction<T, int[], T> rename, List<int[]> renamings) {
        this.key = key;
        this.rename = rename;
        this.renamings = renamings;
    }

    int intern(T value) {
        Integer number = numbers.putIfAbsent(Bytes.owned(key.apply(value)), values.size());
        if (number != null) {
            return number;
        }
        values.add(value);
        if (values.size() * renamings.size() > renamed.length) {
            renamed = Arrays.copyOf(renamed, 2 * values.size() * renamings.size());
        }
        return values.size() - 1;
    }

    T value(int number) {
        return values.get(number);
    }

    int count() {
        return values.size();
    }

    /**
     * Returns the number of the value under the given permutation; permutation 0 is the identity.
     */
    int renamed(int number, int renaming) {
        if (renaming == 0) {
            return number;
        }
        int place = number * renamings.size() + renaming;
        if (renamed[place] == 0) {
            T twin = rename.apply(values.get(number), renamings.get(renaming));
            int found = intern(twin) + 1;
            renamed[place] = found;
        }
        return renamed[place] - 1;
    }
}
