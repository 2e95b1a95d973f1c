package io.jangada.sim.world;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What the members of a run are made of.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public enum Profile {
    /**
     * As a real member: {@link io.jangada.node.Member#assemble}, the newest cluster version and a
     * boot guard. A {@link StoreWorkload} runs on a storage engine and may use sessions.
     */
    SHIPPED,

    /**
     * Bare members at cluster version 1, with only the features that the workload asks for. Seeds
     * that were saved up to release 0.5.0 belong to this profile.
     */
    LEGACY;

    /** The name on a command line. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The names of all profiles. */
    public static List<String> words() {
        return Stream.of(values()).map(Profile::word).toList();
    }

    /**
     * The profile with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Profile of(String word) {
        int position = words().indexOf(word);
        if (position < 0) {
            throw new IllegalArgumentException(
                    "no such profile: " + word + "; use one of " + String.join(", ", words()));
        }
        return values()[position];
    }
}
