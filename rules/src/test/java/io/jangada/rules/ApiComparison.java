package io.jangada.rules;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.cmp.JarArchiveComparatorOptions.ClassPathMode;
import japicmp.filter.ClassFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiConstructor;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Finds the changes between two {@link ApiSnapshot}s that break a program written for the older.
 */
final class ApiComparison {
    private ApiComparison() {}

    /**
     * Returns one line for each break, in binary or in source form.
     *
     * @param promised selects the types to compare by their binary names
     */
    static List<String> breaks(Path released, Path current, Predicate<String> promised)
            throws IOException {
        try (ZipFile before = new ZipFile(released.toFile());
                ZipFile after = new ZipFile(current.toFile())) {
            // japicmp takes milliseconds for a type, so it gets only those that may have a break.
            Set<String> candidates = new HashSet<>();
            for (ZipEntry entry : Collections.list(before.entries())) {
                String name = entry.getName().replace(".class", "").replace('/', '.');
                if (promised.test(name)
                        && isAccessible(before, name)
                        && hasChanged(before, after, name)) {
                    candidates.add(name);
                }
            }
            List<String> found = new ArrayList<>();
            for (JApiClass type : compare(released, current, candidates)) {
                found.addAll(incompatibilities(type));
                found.addAll(closedSetChanges(before, after, type.getFullyQualifiedName()));
            }
            return found;
        }
    }

    private static List<JApiClass> compare(Path released, Path current, Set<String> types) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.getFilters()
                .getExcludes()
                .add((ClassFilter) type -> !types.contains(type.getName()));
        // The supertypes that the filter drops are loaded from these.
        options.setClassPathMode(ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(List.of(released.toString()));
        options.setNewClassPath(List.of(current.toString()));
        // The starter's types carry Spring's annotations, which this module does not have.
        options.getIgnoreMissingClasses()
                .setIgnoreMissingClassRegularExpression(
                        List.of(Pattern.compile("org\\.springframework\\..*")));
        return new JarArchiveComparator(options)
                .compare(
                        new JApiCmpArchive(released.toFile(), "released"),
                        new JApiCmpArchive(current.toFile(), "current"));
    }

    /** Whether the signatures of a type, or of one of its supertypes, differ. */
    private static boolean hasChanged(ZipFile before, ZipFile after, String name)
            throws IOException {
        if (before.getEntry(path(name)) == null) {
            return false; // The type belongs to the JDK or to a library.
        }
        if (after.getEntry(path(name)) == null
                || !Arrays.equals(read(before, name), read(after, name))) {
            return true;
        }
        ClassModel type = parse(before, name);
        List<ClassEntry> supertypes = new ArrayList<>(type.interfaces());
        type.superclass().ifPresent(supertypes::add);
        for (ClassEntry supertype : supertypes) {
            if (hasChanged(before, after, supertype.asInternalName())) {
                return true;
            }
        }
        return false;
    }

    /** A public type that is nested in a package-private one is out of a program's reach. */
    private static boolean isAccessible(ZipFile jar, String name) throws IOException {
        int nested = name.lastIndexOf('$');
        return jar.getEntry(path(name)) != null
                && parse(jar, name).flags().has(AccessFlag.PUBLIC)
                && (nested < 0 || isAccessible(jar, name.substring(0, nested)));
    }

    private static List<String> incompatibilities(JApiClass type) {
        List<String> found = new ArrayList<>();
        String name = type.getFullyQualifiedName();
        report(name, type, found);
        report(name, type.getSuperclass(), found);
        type.getInterfaces().forEach(each -> report(name, each, found));
        type.getConstructors().stream()
                .filter(each -> !wasPackagePrivate(each))
                .forEach(each -> report(name + ".<init>", each, found));
        type.getMethods().forEach(each -> report(name + "." + each.getName(), each, found));
        type.getFields().forEach(each -> report(name + "." + each.getName(), each, found));
        return found;
    }

    /** japicmp reports the removal of such a constructor, although no program can call it. */
    private static boolean wasPackagePrivate(JApiConstructor constructor) {
        return constructor
                .getAccessModifier()
                .getOldModifier()
                .filter(AccessModifier.PACKAGE_PROTECTED::equals)
                .isPresent();
    }

    private static void report(String name, JApiCompatibility element, List<String> found) {
        for (JApiCompatibilityChange change : element.getCompatibilityChanges()) {
            if (!change.isBinaryCompatible() || !change.isSourceCompatible()) {
                found.add(name + ": " + change.getType());
            }
        }
    }

    /** japicmp accepts these changes, but they break exhaustive switches and record patterns. */
    private static List<String> closedSetChanges(ZipFile before, ZipFile after, String name)
            throws IOException {
        if (after.getEntry(path(name)) == null) {
            return List.of();
        }
        List<String> was = closedSet(parse(before, name));
        List<String> is = closedSet(parse(after, name));
        return was.equals(is) ? List.of() : List.of(name + ": " + was + " became " + is);
    }

    /** The constants of an enum, the components of a record or the cases of a sealed type. */
    private static List<String> closedSet(ClassModel type) {
        if (type.flags().has(AccessFlag.ENUM)) {
            return type.fields().stream()
                    .filter(field -> field.flags().has(AccessFlag.ENUM))
                    .map(field -> field.fieldName().stringValue())
                    .toList();
        }
        Stream<String> components =
                type.findAttribute(Attributes.record()).stream()
                        .flatMap(record -> record.components().stream())
                        .map(component -> component.name().stringValue());
        Stream<String> cases =
                type.findAttribute(Attributes.permittedSubclasses()).stream()
                        .flatMap(sealed -> sealed.permittedSubclasses().stream())
                        .map(subclass -> subclass.asSymbol().displayName())
                        .sorted();
        return Stream.concat(components, cases).toList();
    }

    private static ClassModel parse(ZipFile jar, String name) throws IOException {
        return ClassFile.of().parse(read(jar, name));
    }

    private static byte[] read(ZipFile jar, String name) throws IOException {
        return jar.getInputStream(jar.getEntry(path(name))).readAllBytes();
    }

    private static String path(String name) {
        return name.replace('.', '/') + ".class";
    }
}
