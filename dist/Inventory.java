import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes a package's SBOM and its licences folder. It reduces Maven's CycloneDX file to the jars in
 * the package, adds the Java runtime, and fails if a jar is unknown or lacks a licence text.
 */
final class Inventory {
    /** A WebJar has the files of its npm package in a folder with the name and the version. */
    private static final String WEBJAR_FOLDER = "resources/webjars/[\\w-]+/\\d[\\w.-]*/";

    private static final Pattern LEGAL_FILE =
            Pattern.compile(
                    "(?i)META-INF/(?:"
                            + WEBJAR_FOLDER
                            + ")?[\\w/-]*(licen[sc]e|notice)[\\w/-]*(\\.\\w[\\w-]*)*");

    /** The standard texts of these licences have a blank where the copyright notice belongs. */
    private static final Pattern NEEDS_COPYRIGHT = Pattern.compile("MIT|ISC|BSD-.*");

    private final JsonObject bom;
    private final Properties copyrights;
    private final Path notices;
    private final Path home;
    private final Path originals;
    private final Path licenses;
    private final JsonArray bundled = new JsonArray();
    private final StringBuilder index =
            new StringBuilder(
                    """
                    Third-party software in Jangada

                    The standard text of each licence is in this folder. A library's own licence
                    and notice files are in the folder that has the name of its jar.
                    """);

    private Inventory(JsonObject bom, Path dist, Path home, Path originals) throws IOException {
        this.bom = bom;
        this.copyrights = load(dist.resolve("copyrights.properties"));
        this.notices = dist.resolve("notices");
        this.home = home;
        this.originals = originals;
        this.licenses = home.resolve("licenses");
    }

    /**
     * The arguments are Maven's SBOM, the folder of this file, the package's folder, and the folder
     * of the server's jars as Maven delivered them.
     */
    public static void main(String[] arguments) throws Exception {
        JsonElement bom = JsonParser.parseString(Files.readString(Path.of(arguments[0])));
        try {
            new Inventory(
                            bom.getAsJsonObject(),
                            Path.of(arguments[1]),
                            Path.of(arguments[2]),
                            Path.of(arguments[3]))
                    .write();
        } catch (IllegalStateException incomplete) {
            System.err.println("jangada: " + incomplete.getMessage());
            System.exit(1);
        }
    }

    private void write() throws IOException, NoSuchAlgorithmException {
        Files.createDirectories(licenses);
        addRuntime();
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            for (Path jar :
                    files.filter(file -> file.toString().endsWith(".jar")).sorted().toList()) {
                addJar(jar);
            }
        }
        bom.add("components", bundled);
        dropUnbundledDependencies();
        byte[] content = bundled.toString().getBytes(StandardCharsets.UTF_8);
        bom.addProperty("serialNumber", "urn:uuid:" + UUID.nameUUIDFromBytes(content));
        Files.writeString(licenses.resolve("THIRD-PARTY.txt"), index);
        Files.writeString(
                home.resolve("sbom.cdx.json"),
                new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(bom)
                        + "\n");
    }

    /** The runtime was linked from the JDK that runs this program. */
    private void addRuntime() {
        String version = Runtime.version().toString();
        String vendor = System.getProperty("java.vendor");
        String license = "GPL-2.0-only WITH Classpath-exception-2.0";
        JsonObject runtime = object("type", "platform", "bom-ref", "openjdk", "name", "openjdk");
        runtime.addProperty("version", version);
        runtime.addProperty("publisher", vendor);
        runtime.addProperty("purl", "pkg:generic/openjdk@" + version.replace("+", "%2B"));
        runtime.add("licenses", array(object("expression", license)));
        bundled.add(runtime);
        for (JsonObject node : objects(bom, "dependencies")) {
            if (text(node, "ref").equals(productRef())) {
                node.getAsJsonArray("dependsOn").add("openjdk");
            }
        }
        index.append(
                "\nOpenJDK %s, built by %s\n  %s; see runtime/legal\n  %s\n"
                        .formatted(
                                version, vendor, license, System.getProperty("java.vendor.url")));
    }

    private void addJar(Path jar) throws IOException, NoSuchAlgorithmException {
        String name = jar.getFileName().toString().replaceFirst("\\.jar$", "");
        String hash = sha256(jar);
        Path original = originals.resolve(jar.getFileName());
        String originalHash = Files.exists(original) ? sha256(original) : hash;
        JsonObject component = find(name, originalHash);
        if (!hash.equals(originalHash)) {
            component.add(
                    "pedigree",
                    object(
                            "notes",
                            "Repacked without its native libraries. The one for this platform is in"
                                    + " lib/native."));
        }
        component.add("hashes", array(object("alg", "SHA-256", "content", hash)));
        bundled.add(component);

        addNotices(text(component, "name"), licenses.resolve(name));
        boolean hasOwnText = extractLegalFiles(jar, licenses.resolve(name));
        keepChosenLicense(component);
        String copyright = copyrights.getProperty(text(component, "group"));
        List<String> names = new ArrayList<>();
        for (JsonObject choice : objects(component, "licenses")) {
            JsonObject license = choice.has("license") ? choice.getAsJsonObject("license") : choice;
            String id = text(license, "id") + text(license, "name") + text(license, "expression");
            names.add(id);
            if (!extractStandardText(license, id) && !hasOwnText) {
                throw new IllegalStateException(name + " has no text for its licence, " + id);
            }
            if (NEEDS_COPYRIGHT.matcher(id).matches() && !hasOwnText && copyright == null) {
                throw new IllegalStateException(
                        name + " needs a copyright notice; add it to dist/copyrights.properties");
            }
        }
        if (names.isEmpty()) {
            throw new IllegalStateException(name + " declares no licence");
        }
        if (!isOurs(component)) {
            describe(name, component, String.join(", ", names), copyright);
        }
    }

    private static String sha256(Path file) throws IOException, NoSuchAlgorithmException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    }

    /** Adds the notices of code that a library links statically and does not mention itself. */
    private void addNotices(String artifact, Path folder) throws IOException {
        Path file = notices.resolve(artifact + ".txt");
        if (Files.exists(file)) {
            Files.copy(file, Files.createDirectories(folder).resolve("NOTICE.txt"));
        }
    }

    /** Where a library offers a choice of licences, keeps the one under which it is bundled. */
    private void keepChosenLicense(JsonObject component) {
        String chosen = copyrights.getProperty(text(component, "group") + ".license");
        if (chosen != null) {
            component
                    .getAsJsonArray("licenses")
                    .asList()
                    .removeIf(choice ->
                            !(choice.getAsJsonObject().get("license") instanceof JsonObject license
                                    && text(license, "id").equals(chosen)));
        }
    }

    private void describe(String name, JsonObject component, String license, String copyright) {
        index.append("\n%s (%s)\n  %s\n".formatted(name, text(component, "group"), license));
        if (copyright != null) {
            index.append("  ").append(copyright).append('\n');
        }
        for (JsonObject reference : objects(component, "externalReferences")) {
            if (text(reference, "type").equals("vcs")) {
                index.append("  Source: ").append(text(reference, "url")).append('\n');
            }
        }
    }

    /** Maven knows the hashes only of jars in a repository, so our own are matched by name. */
    private JsonObject find(String jarName, String hash) {
        for (JsonObject component : objects(bom, "components")) {
            boolean hasHash =
                    objects(component, "hashes").stream()
                            .anyMatch(each -> text(each, "content").equals(hash));
            if (jarName.matches(Pattern.quote(text(component, "name")) + "-[0-9].*")
                    && (hasHash || isOurs(component))) {
                return component;
            }
        }
        throw new IllegalStateException(
                jarName
                        + ".jar is not a dependency in the poms; delete the modules' target folders"
                        + " and build again");
    }

    private static boolean isOurs(JsonObject component) {
        return text(component, "group").equals("io.jangada");
    }

    /** Moves a licence's text from the SBOM into a file. Returns false if there is none. */
    private boolean extractStandardText(JsonObject license, String id) throws IOException {
        if (!(license.remove("text") instanceof JsonObject encoded)) {
            return false;
        }
        Files.write(
                licenses.resolve(id + ".txt"),
                Base64.getDecoder().decode(text(encoded, "content")));
        return true;
    }

    private static boolean extractLegalFiles(Path jar, Path folder) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                String name = entry.getName();
                if (!entry.isDirectory()
                        && !name.endsWith(".class")
                        && LEGAL_FILE.matcher(name).matches()) {
                    Path file =
                            folder.resolve(
                                    name.replaceFirst(
                                            "(?i)META-INF/(?:" + WEBJAR_FOLDER + ")?", ""));
                    Files.createDirectories(file.getParent());
                    try (InputStream content = zip.getInputStream(entry)) {
                        Files.copy(content, file);
                    }
                }
            }
        }
        return Files.exists(folder);
    }

    private void dropUnbundledDependencies() {
        Set<String> refs = new HashSet<>(Set.of(productRef()));
        objects(bom, "components").forEach(component -> refs.add(text(component, "bom-ref")));
        JsonArray kept = new JsonArray();
        for (JsonObject node : objects(bom, "dependencies")) {
            if (refs.contains(text(node, "ref"))) {
                node.getAsJsonArray("dependsOn")
                        .asList()
                        .removeIf(ref -> !refs.contains(ref.getAsString()));
                kept.add(node);
            }
        }
        bom.add("dependencies", kept);
    }

    private String productRef() {
        return text(bom.getAsJsonObject("metadata").getAsJsonObject("component"), "bom-ref");
    }

    private static Properties load(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        }
        return properties;
    }

    private static String text(JsonObject parent, String key) {
        return parent.has(key) ? parent.get(key).getAsString() : "";
    }

    private static List<JsonObject> objects(JsonObject parent, String key) {
        return parent.has(key)
                ? parent.getAsJsonArray(key).asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .toList()
                : List.of();
    }

    private static JsonObject object(String... keysAndValues) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            object.addProperty(keysAndValues[i], keysAndValues[i + 1]);
        }
        return object;
    }

    private static JsonArray array(JsonElement element) {
        JsonArray array = new JsonArray();
        array.add(element);
        return array;
    }
}
