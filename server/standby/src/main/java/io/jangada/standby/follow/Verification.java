package io.jangada.standby.follow;

/**
 * The result of comparing a standby with its source: the keys at one revision, and then the rest.
 *
 * @param keys how many keys were found equal
 * @param difference describes the first difference; empty if there is none
 * @param leases how many of the source's leases were compared; 0 if a key differs, as are {@code
 *     users} and {@code roles}
 */
public record Verification(
        long revision, long keys, String difference, long leases, long users, long roles) {}
