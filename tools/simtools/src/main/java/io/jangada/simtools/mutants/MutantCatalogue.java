package io.jangada.simtools.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Loads the mutants of a repository and applies their edits to its source text. */
public final class MutantCatalogue {
    /** The directory of the mutant files, relative to the repository root. */
    public static final String FOLDER = "tools/simtools/mutants";

    private static final String SUFFIX = ".txt";
    private static final Comparator<Mutant> ORDER =
            Comparator.<Mutant>comparingInt(mutant -> mutant.id().length() > 4 ? 1 : 0)
                    .thenComparing(mutant -> mutant.id().replaceAll("[0-9].*", ""))
                    .thenComparingInt(mutant -> number(mutant.id()))
                    .thenComparing(Mutant::id);

    private MutantCatalogue() {}

    private static int number(String id) {
        String digits = id.replaceAll("[^0-9]", "");
        return digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    /** Returns all mutants, sorted by prefix and then by number, with the known bugs last. */
    public static List<Mutant> read(Path root) throws IOException, InvalidMutantException {
        List<Path> files;
        try (Stream<Path> all = Files.list(root.resolve(FOLDER))) {
            files = all.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
        }
        List<Mutant> mutants = new ArrayList<>();
        for (Path file : files) {
            String name = String.valueOf(file.getFileName());
            String id = name.substring(0, name.length() - SUFFIX.length());
            mutants.add(MutantParser.parse(id, Files.readString(file)));
        }
        mutants.sort(ORDER);
        return mutants;
    }

    /**
     * Applies a mutant's edits in memory and returns the new text of each changed file, by its path
     * from the root.
     *
     * @throws InvalidMutantException if the text to find is missing or not unique, or if an edit
     *     changes nothing
     */
    public static Map<String, String> mutatedSources(Path root, Mutant mutant)
            throws IOException, InvalidMutantException {
        Map<String, String> texts = new HashMap<>();
        for (SourceEdit edit : mutant.edits()) {
            String what = "mutant " + mutant.id() + ": " + edit.file();
            Path file = root.resolve(edit.file());
            if (!Files.isRegularFile(file)) {
                throw new InvalidMutantException(what + " is not a file");
            }
            String text = texts.get(edit.file());
            if (text == null) {
                text = Files.readString(file);
            }
            int at = text.indexOf(edit.find());
            if (at < 0) {
                throw new InvalidMutantException(
                        what + " does not contain the text " + edit.find());
            }
            if (text.indexOf(edit.find(), at + 1) >= 0) {
                throw new InvalidMutantException(
                        what + " has more than one occurrence of the text " + edit.find());
            }
            if (edit.find().equals(edit.replacement())) {
                throw new InvalidMutantException(what + " would not be changed by the edit");
            }
            texts.put(edit.file(), text.replace(edit.find(), edit.replacement()));
        }
        return texts;
    }
}
