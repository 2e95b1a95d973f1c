package io.jangada.node.boot;

import io.jangada.raft.Check;

import java.util.ArrayList;
import java.util.List;

/**
 * The latest boots of a data directory. The constructor throws {@link IllegalStateException} for
 * invalid values.
 *
 * @param epoch the epoch of the latest boot
 * @param ids the ids of 1 to {@link #BOOTS_MAX} consecutive boots, ending with the latest
 */
public record BootHistory(long epoch, List<Long> ids) {
    /** The most boots that a history holds. */
    public static final int BOOTS_MAX = 128;

    public BootHistory {
        ids = List.copyOf(ids);
        Check.that(
                !ids.isEmpty() && ids.size() <= Math.min(BOOTS_MAX, epoch),
                "a boot history must have 1 to 128 boots and no more than its epoch");
    }

    static BootHistory first(long id) {
        return new BootHistory(1, List.of(id));
    }

    /** Returns the history after one more boot. */
    BootHistory next(long id) {
        List<Long> next = new ArrayList<>(ids.subList(ids.size() == BOOTS_MAX ? 1 : 0, ids.size()));
        next.add(id);
        return new BootHistory(epoch + 1, next);
    }

    /** Returns the latest boot. */
    public Boot latest() {
        return new Boot(epoch, ids.getLast());
    }

    boolean contains(Boot boot) {
        long age = epoch - boot.epoch();
        return age >= 0 && age < ids.size() && ids.get(ids.size() - 1 - (int) age) == boot.id();
    }

    /**
     * Whether this history proves that the directory never made {@code boot}. It proves nothing
     * about a boot that is older than all it holds.
     */
    boolean contradicts(Boot boot) {
        return boot.epoch() > epoch - ids.size() && !contains(boot);
    }
}
