package io.jangada.rules;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Maven modules and their allowed dependencies. A module may also use its transitive
 * dependencies.
 */
enum ProjectModule {
    RAFT,
    KV,
    NODE,
    DATABASE,
    ROCKSDB,
    API,
    TLS,
    TRANSPORT,
    EMBEDDED,
    MICROMETER,
    SPRING,
    EXAMPLES,
    CLIENT,
    WEB,
    PLAYGROUND,
    BACKUP,
    FRONTEND,
    KUBERNETES,
    STANDBY,
    SERVER,
    CLI,
    BENCH,
    SIM,
    SIMTOOLS;

    /** The core modules, on which safety depends. They must not use third-party code. */
    static final Set<ProjectModule> WITHOUT_DEPENDENCIES = EnumSet.of(RAFT, KV, NODE, DATABASE);

    /** The published modules that separate their API from their internal packages. */
    static final List<String> WITH_API =
            List.of(
                    "raft",
                    "node",
                    "transport",
                    "tls",
                    "api",
                    "client",
                    "embedded",
                    "micrometer",
                    "spring",
                    "sim");

    /** The published parts of the server, which export nothing to applications. */
    static final List<String> WITHOUT_API = List.of("kv", "database", "rocksdb");

    /** The folders of the modules. Each may use itself and those before it. */
    private static final List<String> FOLDERS = List.of("library", "server", "tools");

    private Set<ProjectModule> directDependencies() {
        return switch (this) {
            case RAFT, KV, API, TLS, WEB -> Set.of();
            case NODE -> Set.of(RAFT);
            case DATABASE -> Set.of(NODE, KV);
            case ROCKSDB -> Set.of(KV, NODE);
            case TRANSPORT -> Set.of(NODE);
            case EMBEDDED -> Set.of(TRANSPORT, TLS);
            case MICROMETER -> Set.of(EMBEDDED);
            case SPRING -> Set.of(MICROMETER);
            case EXAMPLES -> Set.of(EMBEDDED, CLIENT);
            case CLIENT -> Set.of(API, TLS);
            case BACKUP -> Set.of(DATABASE, EMBEDDED, API);
            case FRONTEND -> Set.of(KV, TRANSPORT, API, TLS);
            case KUBERNETES -> Set.of(EMBEDDED);
            case STANDBY -> Set.of(BACKUP);
            case SERVER -> Set.of(BACKUP, FRONTEND, KUBERNETES, STANDBY, ROCKSDB, WEB);
            case PLAYGROUND -> Set.of(SIM, WEB);
            case CLI, BENCH -> Set.of(SERVER, CLIENT);
            case SIM -> Set.of(NODE);
            case SIMTOOLS -> Set.of(SIM, CLIENT, BACKUP, KUBERNETES, STANDBY);
        };
    }

    String folder() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns this module and its transitive dependencies. */
    Set<ProjectModule> allowedModules() {
        Set<ProjectModule> reach = EnumSet.of(this);
        directDependencies().forEach(dependency -> reach.addAll(dependency.allowedModules()));
        return reach;
    }

    /**
     * Whether this module is in a higher folder. Modules outside the folders are above them all.
     */
    boolean isInFolderAbove(ProjectModule other) {
        return level() > other.level();
    }

    private int level() {
        int level = FOLDERS.indexOf(root().relativize(pom()).getName(0).toString());
        return level < 0 ? FOLDERS.size() : level;
    }

    /** Returns the folder of a module. */
    static Path folderOf(String module) {
        return FOLDERS.stream()
                .map(area -> root().resolve(area).resolve(module))
                .filter(folder -> Files.exists(folder.resolve("pom.xml")))
                .findAny()
                .orElse(root().resolve(module));
    }

    Path pom() {
        return folderOf(folder()).resolve("pom.xml");
    }

    Path classFolder() {
        return folderOf(folder()).resolve("target/classes");
    }

    JavaClasses classes() {
        String prefix = classFolder() + "/";
        return everything()
                .that(
                        DescribedPredicate.describe(
                                "are in " + folder(),
                                type ->
                                        type.getSource()
                                                .orElseThrow()
                                                .getUri()
                                                .getPath()
                                                .startsWith(prefix)));
    }

    static JavaClasses everything() {
        return Imported.CLASSES;
    }

    /** The import takes seconds, so it happens once, and only if a test needs it. */
    private static final class Imported {
        static final JavaClasses CLASSES =
                new ClassFileImporter()
                        .importPaths(Stream.of(values()).map(ProjectModule::classFolder).toList());
    }

    /** Returns the root of the repository, searching upwards from the working directory. */
    static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("docs/SECTIONS.txt"))) {
            Path parent = folder.getParent();
            if (parent == null) {
                throw new IllegalStateException(
                        "the working directory is not inside the repository: "
                                + Path.of("").toAbsolutePath());
            }
            folder = parent;
        }
        return folder;
    }
}
