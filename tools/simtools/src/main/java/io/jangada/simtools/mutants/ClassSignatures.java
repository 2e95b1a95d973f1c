package io.jangada.simtools.mutants;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Compares the parts of classes that affect the compilation of other classes: supertypes,
 * non-private members and the values of their constants.
 */
final class ClassSignatures {
    private ClassSignatures() {}

    /** Returns whether every class in {@code folder} has the same signature in {@code others}. */
    static boolean areUnchanged(Path folder, ClassLoader others) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                String name = folder.relativize(file).toString().replace(File.separatorChar, '/');
                URL other = others.getResource(name);
                if (other == null
                        || !signatureOf(file.toString()).equals(signatureOf(other.toString()))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static String signatureOf(String classFile) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        ToolProvider javap =
                ToolProvider.findFirst("javap")
                        .orElseThrow(() -> new IOException("mutants need a JDK with javap"));
        // Without a class path of its own, each call would index all jars of this JVM.
        if (javap.run(out, out, "-cp", ".", "-package", "-constants", classFile) != 0) {
            throw new IOException("javap cannot read " + classFile + ": " + text);
        }
        return text.toString();
    }
}
