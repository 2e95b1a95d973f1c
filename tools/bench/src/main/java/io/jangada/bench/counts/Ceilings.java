package io.jangada.bench.counts;

import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Figures;
import io.jangada.bench.report.Target;

import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/** The file with the highest value that each {@link Count} may have. */
public final class Ceilings {
    public static final String FILE = "tools/bench/ceilings.properties";
    public static final String RECORD_COMMAND = "./jangada bench counts --record";

    private Ceilings() {}

    private static Path path() {
        return Path.of(System.getProperty("jangada.root"), FILE);
    }

    /** Returns the counts as figures, each with its ceiling as the target. */
    public static List<Figure> compare(List<Count> counts) throws IOException {
        Properties ceilings = new Properties();
        ceilings.load(new StringReader(Files.readString(path())));
        Figures figures = new Figures();
        for (Count count : counts) {
            String ceiling = ceilings.getProperty(count.key());
            if (ceiling == null) {
                throw new IOException(
                        "%s has no %s; run %s".formatted(FILE, count.key(), RECORD_COMMAND));
            }
            Target target = Target.Bound.AT_MOST.value(Double.parseDouble(ceiling));
            figures.of(count.operation().description + ", in batches of " + BatchClient.BATCH)
                    .alone(count.unit().description, count.unit().symbol, count.value(), target);
        }
        return figures.list();
    }

    /** Replaces all ceilings by the counts plus their margins. */
    public static void record(List<Count> counts) throws IOException {
        StringBuilder text = new StringBuilder();
        text.append("# The most that one operation may cost three members. CountsIT checks it.\n");
        text.append("# Written by " + RECORD_COMMAND + "\n");
        for (Count count : counts) {
            BigDecimal ceiling =
                    BigDecimal.valueOf(count.value() * count.unit().margin)
                            .round(new MathContext(3, RoundingMode.CEILING));
            text.append(count.key() + "=" + ceiling.stripTrailingZeros().toPlainString() + "\n");
        }
        Files.writeString(path(), text);
    }
}
