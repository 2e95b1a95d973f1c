package io.jangada.simtools.mutants;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.RecordAttribute;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.classfile.attribute.SignatureAttribute;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Swaps in one mutant at a time by redefining its classes, as a debugger does. */
record RedefiningSwapper(Instrumentation instrumentation) implements MutantSwapper {
    private static final ClassFile CANONICAL =
            ClassFile.of(
                    ClassFile.ConstantPoolSharingOption.NEW_POOL,
                    ClassFile.DebugElementsOption.DROP_DEBUG,
                    ClassFile.LineNumbersOption.DROP_LINE_NUMBERS,
                    ClassFile.StackMapsOption.DROP_STACK_MAPS);

    @Override
    public Optional<MutantVerdict> runSwapped(
            ClassLoader loader, Path classes, Supplier<MutantVerdict> engine) throws IOException {
        List<ClassDefinition> originals = new ArrayList<>();
        List<ClassDefinition> mutations = new ArrayList<>();
        for (Path file : classFiles(classes)) {
            byte[] mutated = Files.readAllBytes(file);
            String name = CANONICAL.parse(mutated).thisClass().asInternalName();
            byte[] original;
            try (InputStream in = loader.getResourceAsStream(name + ".class")) {
                if (in == null) {
                    return Optional.empty();
                }
                original = in.readAllBytes();
            }
            if (!Arrays.equals(staticInitializer(original), staticInitializer(mutated))) {
                return Optional.empty(); // A redefinition does not run the static initializer.
            }

            Class<?> type = initialize(loader, name);
            originals.add(definition(type, original));
            mutations.add(definition(type, mutated));
        }
        try {
            redefine(mutations);
        } catch (UnsupportedOperationException _) {
            return Optional.empty(); // The mutant adds or removes a field, a method or a lambda.
        }
        try {
            return Optional.of(engine.get());
        } finally {
            redefine(originals);
        }
    }

    private static List<Path> classFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    /** Returns the static initializer, in a form that javac's options do not affect. */
    private static byte[] staticInitializer(byte[] classFile) {
        ClassModel type = CANONICAL.parse(classFile);

        return CANONICAL.build(
                type.thisClass().asSymbol(),
                builder -> {
                    for (MethodModel method : type.methods()) {
                        if (method.methodName().equalsString(ConstantDescs.CLASS_INIT_NAME)) {
                            builder.transformMethod(method, MethodTransform.ACCEPT_ALL);
                        }
                    }
                });
    }

    /** Constants outlive the swap, so the unmutated code has to compute them. */
    private static Class<?> initialize(ClassLoader loader, String internalName) {
        try {
            return Class.forName(internalName.replace('/', '.'), true, loader);
        } catch (ClassNotFoundException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** A type annotation of a record component corrupts the redefined class (JDK-8376185). */
    private static ClassDefinition definition(Class<?> type, byte[] classFile) {
        ClassFile files = ClassFile.of();
        ClassTransform transform =
                (builder, part) ->
                        builder.with(
                                part instanceof RecordAttribute record
                                        ? withoutAnnotations(record)
                                        : part);
        return new ClassDefinition(type, files.transformClass(files.parse(classFile), transform));
    }

    private static RecordAttribute withoutAnnotations(RecordAttribute record) {
        List<RecordComponentInfo> components = new ArrayList<>();
        for (RecordComponentInfo each : record.components()) {
            var signature =
                    each.attributes().stream()
                            .filter(SignatureAttribute.class::isInstance)
                            .toList();
            components.add(RecordComponentInfo.of(each.name(), each.descriptor(), signature));
        }
        return RecordAttribute.of(components);
    }

    private void redefine(List<ClassDefinition> definitions) {
        try {
            instrumentation.redefineClasses(definitions.toArray(ClassDefinition[]::new));
        } catch (ClassNotFoundException | UnmodifiableClassException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
