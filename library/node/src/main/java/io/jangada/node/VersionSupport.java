package io.jangada.node;

import java.util.regex.Pattern;

/**
 * The {@linkplain ClusterVersion cluster versions} at which a member can run, and how far it lets
 * the cluster's version rise. A member advertises this to its peers. Create one with {@link #of}.
 *
 * @param release the name of the member's release, such as {@code 0.5.0}, for status output and
 *     messages: at most 64 letters, digits and {@code . + - _}. Empty if it has none
 * @param lowest the lowest cluster version whose data the member reads
 * @param highest the highest cluster version that the member supports
 * @param allowed the highest version to which the member lets the cluster rise. A value below
 *     {@code highest} holds the cluster back, but does not lower a version that has already risen
 */
public record VersionSupport(String release, int lowest, int highest, int allowed) {
    private static final Pattern RELEASE = Pattern.compile("[A-Za-z0-9.+_-]{0,64}");

    /** The default, which lets the cluster rise to {@link ClusterVersion#LATEST}. */
    public static final VersionSupport DEFAULT = of("", ClusterVersion.LATEST);

    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException if the name is invalid, or unless {@code 1 <= lowest <=
     *     allowed <= highest}
     */
    public VersionSupport {
        if (!RELEASE.matcher(release).matches()) {
            throw new IllegalArgumentException(
                    "a release name must be at most 64 letters, digits and . + - _");
        }
        if (lowest < ClusterVersion.INITIAL || allowed < lowest) {
            throw new IllegalArgumentException(
                    "the lowest cluster version must be from 1 to %d, was %d"
                            .formatted(allowed, lowest));
        }
        if (allowed > highest) {
            throw new IllegalArgumentException(
                    "the allowed cluster version must be at most %d, was %d"
                            .formatted(highest, allowed));
        }
    }

    /**
     * Returns the versions that this library supports.
     *
     * @param release the name of the application's release
     * @param allowed from {@link ClusterVersion#MINIMUM} to {@link ClusterVersion#LATEST}
     * @throws IllegalArgumentException if an argument is invalid
     */
    public static VersionSupport of(String release, int allowed) {
        if (allowed < ClusterVersion.MINIMUM) {
            throw new IllegalArgumentException(
                    ("the cluster version cannot be held below %d, was %d; remove the hold under"
                                    + " release 0.8.0 first, or remove it now and upgrade with all"
                                    + " members stopped")
                            .formatted(ClusterVersion.MINIMUM, allowed));
        }
        // Peers compare the lowest version with the one that they have replayed so far.
        return new VersionSupport(release, ClusterVersion.INITIAL, ClusterVersion.LATEST, allowed);
    }

    /** Returns a text such as "release 0.5.0 supports cluster versions 1 to 2". */
    public String describe() {
        return (release.isEmpty() ? "its release" : "release " + release)
                + (lowest == highest
                        ? " supports only cluster version " + highest
                        : " supports cluster versions " + lowest + " to " + highest);
    }
}
