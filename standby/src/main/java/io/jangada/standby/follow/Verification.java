package io.jangada.standby.follow;

/**
 * The result of comparing a standby with its source at one revision.
 *
 * @param keys how many keys were found equal
 * @param difference describes the first key that differs; empty if none does
 */
public record Verification(long revision, long keys, String difference) {}
