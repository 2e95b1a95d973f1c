package io.jangada.bench.rows;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The values of a subcommand's flags. */
public final class Settings {
    private final Map<Flag, Object> values = new EnumMap<>(Flag.class);

    private Settings() {}

    /** Takes the values from a parsed command line, and throws if one is invalid. */
    public static Settings validate(List<Setting> settings, CommandSpec parsed) {
        Settings given = new Settings();
        for (Setting setting : settings) {
            Object value = parsed.findOption(setting.flag().text).getValue();
            setting.validate(value);
            if (value != null) {
                given.values.put(setting.flag(), value);
            }
        }
        return given;
    }

    int count(Flag flag) {
        return (int) Objects.requireNonNull(values.get(flag), flag.text);
    }

    double seconds(Flag flag) {
        return (double) Objects.requireNonNull(values.get(flag), flag.text);
    }

    public boolean isOn(Flag flag) {
        return (boolean) values.getOrDefault(flag, false);
    }

    public @Nullable Path file(Flag flag) {
        return (Path) values.get(flag);
    }

    @SuppressWarnings("unchecked") // The flag's Setting has the type of the elements.
    public <T> List<T> list(Flag flag, List<T> fallback) {
        return (List<T>) values.getOrDefault(flag, fallback);
    }
}
