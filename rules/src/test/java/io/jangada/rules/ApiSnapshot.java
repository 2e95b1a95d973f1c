package io.jangada.rules;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes the signatures of compiled classes into a jar, without code and private members. To record
 * a release, build it and run {@code java ApiSnapshot.java CLONE api-VERSION.jar}.
 */
final class ApiSnapshot {
    /** The modules whose public types and methods are promised to keep working. */
    static final List<String> LIBRARY_MODULES =
            List.of(
                    "raft",
                    "node",
                    "kv",
                    "database",
                    "transport",
                    "tls",
                    "api",
                    "client",
                    "embedded",
                    "micrometer",
                    "spring",
                    "rocksdb");

    private static final ClassTransform SIGNATURES_ONLY =
            ClassTransform.dropping(element ->
                            switch (element) {
                                case MethodModel method -> method.flags().has(AccessFlag.PRIVATE);
                                case FieldModel field -> field.flags().has(AccessFlag.PRIVATE);
                                default -> false;
                            })
                    .andThen(
                            ClassTransform.transformingMethods(
                                    MethodTransform.dropping(CodeModel.class::isInstance)));

    private ApiSnapshot() {}

    public static void main(String[] arguments) throws IOException {
        write(classFolders(Path.of(arguments[0])), Path.of(arguments[1]));
    }

    /** The compiled library modules and the simulator of a built clone. */
    static List<Path> classFolders(Path clone) {
        return Stream.concat(LIBRARY_MODULES.stream(), Stream.of("sim"))
                .map(module -> clone.resolve(module).resolve("target/classes"))
                .toList();
    }

    static Path write(List<Path> classFolders, Path jar) throws IOException {
        ClassFile format = ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Path folder : classFolders) {
                for (Path file : classFiles(folder)) {
                    ZipEntry entry = new ZipEntry(folder.relativize(file).toString());
                    // A fixed time makes the jar reproducible.
                    entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
                    zip.putNextEntry(entry);
                    zip.write(format.transformClass(format.parse(file), SIGNATURES_ONLY));
                }
            }
        }
        return jar;
    }

    private static List<Path> classFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".class"))
                    .filter(file -> !file.endsWith("module-info.class"))
                    .sorted()
                    .toList();
        }
    }
}
