package io.jangada.node.internal.runtime;

import java.security.SecureRandom;
import java.util.Random;

/**
 * The production random source. Identifiers come from {@link SecureRandom}. Timeouts only need to
 * differ between members, and a follower draws one for each message, so they come from a cheap
 * generator with a secure seed.
 */
final class SecureRandomSource implements Chance {
    private final SecureRandom random = new SecureRandom();
    private final Random timeouts = new Random(random.nextLong());

    @Override
    public long bits() {
        long bits = random.nextLong();
        return bits == 0 ? 1 : bits;
    }

    @Override
    public long draw(long min, long max) {
        return timeouts.nextLong(min, max);
    }
}
