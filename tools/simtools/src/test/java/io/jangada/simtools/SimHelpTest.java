package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

import java.util.stream.Stream;

/** Help lines must fit 80 columns, or picocli wraps them in mid-sentence. */
final class SimHelpTest {
    @Test
    void helpLinesFitEightyColumns() {
        CommandLine all = new CommandLine(Main.class);
        assertThat(all.getSubcommands()).isNotEmpty();
        Stream.concat(Stream.of(all), all.getSubcommands().values().stream())
                .forEach(command -> {
                    UsageMessageSpec usage = command.getCommandSpec().usageMessage();
                    assertThat(usage.description()).isNotEmpty();
                    assertThat(Stream.of(usage.description(), usage.footer()).flatMap(Stream::of))
                            .as(command.getCommandName())
                            .allMatch(line -> line.length() <= 80);
                });
    }
}
