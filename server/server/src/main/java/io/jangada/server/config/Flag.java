package io.jangada.server.config;

/**
 * The declaration of one server flag. {@link ServerFlags} has them all, and {@link Flags} reads
 * one.
 *
 * @param name without dashes; also the key in the configuration file
 * @param defaultValue the text that is parsed if the flag is not set
 * @param shownDefault the default as the help words it; empty if there is none
 * @param description whole sentences for the help
 */
public record Flag<T>(
        String name,
        FlagType<T> type,
        String defaultValue,
        String shownDefault,
        String description) {
    /** Whether the flag is boolean, and so true without a value. */
    public boolean isSwitch() {
        return placeholder().equals(FlagType.SWITCH.placeholder());
    }

    /** Stands for the value in the help. */
    public String placeholder() {
        return type.placeholder();
    }

    /** Returns the flag as a user types it, for messages. */
    @Override
    public String toString() {
        return "--" + name;
    }
}
