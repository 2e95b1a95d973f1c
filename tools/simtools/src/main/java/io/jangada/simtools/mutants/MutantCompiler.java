package io.jangada.simtools.mutants;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles mutants and creates class loaders for them. It writes only to a temporary directory,
 * which {@link #close} deletes; the repository's sources and classes are only read. Thread-safe: a
 * lock serialises compilation, because the file manager is not thread-safe.
 */
public final class MutantCompiler implements AutoCloseable {
    private final Path root;
    private final Path folder;
    private final String classPath;
    private final JavaCompiler compiler;

    /** Shared by all mutants, because it caches the contents of jars. */
    private final StandardJavaFileManager files;

    /**
     * Creates a compiler with its temporary directory.
     *
     * @param root the repository root
     * @param classPath the class path of the unmutated product and simulator
     * @throws IllegalStateException if this Java runtime has no compiler
     */
    public MutantCompiler(Path root, String classPath) throws IOException {
        JavaCompiler found = ToolProvider.getSystemJavaCompiler();
        if (found == null) {
            throw new IllegalStateException(
                    "mutants need a JDK, but this Java runtime has no compiler");
        }
        this.compiler = found;
        this.files = found.getStandardFileManager(null, null, null);
        this.root = root;
        this.classPath = classPath;
        this.folder = Files.createTempDirectory("jangada-mutants-");
    }

    /**
     * Compiles the files that the mutant changes, and returns a directory with only those classes.
     * If the change is visible to other classes, such as a constant that javac inlines, the
     * affected modules are compiled in full.
     */
    public synchronized Path compile(Mutant mutant) throws IOException, InvalidMutantException {
        Path classes = Files.createDirectories(folder.resolve(mutant.id()));
        List<String> options = List.of("-d", classes.toString());
        compile(mutant, changedFiles(mutant), options);
        try (URLClassLoader unchanged = loader(null)) {
            if (!ClassSignatures.areUnchanged(classes, unchanged)) {
                compile(mutant, changedModules(mutant), options);
            }
        }
        return classes;
    }

    private List<JavaFileObject> changedModules(Mutant mutant)
            throws IOException, InvalidMutantException {
        Map<String, String> changed = MutantCatalogue.mutatedSources(root, mutant);
        TreeSet<String> modules = new TreeSet<>();
        mutant.edits().forEach(edit -> modules.add(edit.module()));
        List<JavaFileObject> units = new ArrayList<>();
        for (String module : modules) {
            for (Path source : sources(root.resolve(module).resolve("src/main/java"))) {
                String text = changed.get(root.relativize(source).toString().replace('\\', '/'));
                if (text == null) {
                    files.getJavaFileObjects(source).forEach(units::add);
                } else {
                    units.add(SimpleJavaFileObject.forSource(source.toUri(), text));
                }
            }
        }
        return units;
    }

    /**
     * Checks that the changed files compile against the unchanged classes, without writing class
     * files.
     */
    public synchronized void check(Mutant mutant) throws IOException, InvalidMutantException {
        compile(mutant, changedFiles(mutant), List.of("-XDshould-stop.ifNoError=FLOW"));
    }

    private List<JavaFileObject> changedFiles(Mutant mutant)
            throws IOException, InvalidMutantException {
        return MutantCatalogue.mutatedSources(root, mutant).entrySet().stream()
                .map(each ->
                        SimpleJavaFileObject.forSource(
                                root.resolve(each.getKey()).toUri(), each.getValue()))
                .toList();
    }

    private void compile(Mutant mutant, List<JavaFileObject> units, List<String> more)
            throws InvalidMutantException {
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        List<String> options = new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", classPath));
        options.addAll(more);
        StringWriter rest = new StringWriter();
        if (!compiler.getTask(rest, files, found, options, null, units).call()) {
            throw new InvalidMutantException(
                    "mutant %s does not compile: %s%s"
                            .formatted(mutant.id(), found.getDiagnostics(), rest));
        }
    }

    private static List<Path> sources(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.toString().endsWith(".java")).sorted().toList();
        }
    }

    /**
     * Creates an isolated class loader for the classes in {@code first} and then the whole class
     * path. It shares only the JDK with the caller.
     *
     * @param first the class directory of a mutant, or null for the unmutated code
     */
    public URLClassLoader loader(@Nullable Path first) throws IOException {
        List<URL> urls = new ArrayList<>();
        if (first != null) {
            urls.add(first.toUri().toURL());
        }
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            if (!entry.isEmpty()) {
                urls.add(Path.of(entry).toAbsolutePath().toUri().toURL());
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @Override
    public void close() throws IOException {
        files.close();
        List<Path> all;
        try (Stream<Path> walk = Files.walk(folder)) {
            all = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path each : all) {
            Files.delete(each);
        }
    }
}
