package io.jangada.bench.rows;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.OptionSpec;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A flag as one subcommand takes it. A number must be from {@code min} to {@code max}. */
public record Setting(
        Flag flag,
        Class<?> type,
        boolean isList,
        @Nullable String fallback,
        String help,
        double min,
        double max) {
    Setting(Flag flag, Class<?> type, boolean isList, @Nullable String fallback, String help) {
        this(flag, type, isList, fallback, help, 0, Integer.MAX_VALUE);
    }

    public Setting from(double lowest) {
        return new Setting(flag, type, isList, fallback, help, lowest, max);
    }

    public Setting upTo(int highest) {
        return new Setting(flag, type, isList, fallback, help, min, highest);
    }

    public OptionSpec toArgument() {
        var option = OptionSpec.builder(flag.text).paramLabel(flag.placeholder).description(help);
        return isList
                ? option.type(List.class).auxiliaryTypes(type).splitRegex(",").build()
                : option.type(type).defaultValue(fallback).build();
    }

    void validate(@Nullable Object value) {
        if (value instanceof Number number
                && !(number.doubleValue() >= min && number.doubleValue() <= max)) {
            String range =
                    max < Integer.MAX_VALUE
                            ? "from %.0f to %.0f".formatted(min, max)
                            : min > 0 ? "positive and finite" : "at least 0 and finite";
            throw new IllegalArgumentException(flag.text + " must be " + range + ", was " + value);
        }
        Path parent = value instanceof Path file ? file.toAbsolutePath().getParent() : null;
        if (parent != null && !Files.isDirectory(parent)) {
            throw new IllegalArgumentException(
                    flag.text + " is in " + parent + ", which is not a directory");
        }
    }
}
