package io.jangada.web;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the static files of one application on the class path. It keeps nothing in memory. Each
 * call reads from a jar, so do not call it on an event loop.
 */
public final class WebAssets {
    private static final int MAX_PATH_LENGTH = 200;

    /** No segment is empty or starts with a dot, so a path cannot leave its directory. */
    private static final Pattern PATH =
            Pattern.compile("([a-z]+)/((?:[\\w-]+/)*[\\w-][\\w.-]*\\.([a-z]+))");

    private static final Map<String, String> CONTENT_TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "svg", "image/svg+xml");

    private final String application;

    private WebAssets(String application) {
        this.application = application;
    }

    /** Returns the files of the console. */
    public static WebAssets console() {
        return new WebAssets("console");
    }

    /** Returns the files of the playground. */
    public static WebAssets playground() {
        return new WebAssets("playground");
    }

    /** Returns the application's page. */
    public WebAsset page() {
        return find(application + "/index.html")
                .orElseThrow(() -> new IllegalStateException("no page for the " + application));
    }

    /**
     * Returns the file at a path, or nothing if the application has no such file.
     *
     * @param path {@code APPLICATION/FILE}, {@code shared/FILE} or {@code vendor/WEBJAR/FILE}, as a
     *     client sent it
     */
    public Optional<WebAsset> find(String path) {
        if (path.length() > MAX_PATH_LENGTH) {
            return Optional.empty();
        }
        Matcher parts = PATH.matcher(path);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String contentType = CONTENT_TYPES.get(parts.group(3));
        if (contentType == null) {
            return Optional.empty();
        }
        return resourceName(parts.group(1), parts.group(2))
                .flatMap(WebAssets::read)
                .map(content -> new WebAsset(contentType, content));
    }

    private Optional<String> resourceName(String directory, String file) {
        if (directory.equals(application) || directory.equals("shared")) {
            return Optional.of("/io/jangada/web/" + directory + "/" + file);
        }
        int slash = file.indexOf('/');
        if (!directory.equals("vendor") || slash < 0) {
            return Optional.empty();
        }
        String webJar = file.substring(0, slash);
        String root = "/META-INF/resources/webjars/" + webJar + "/";
        return webJarVersion(webJar).map(version -> root + version + file.substring(slash));
    }

    private static Optional<String> webJarVersion(String webJar) {
        String name = "/META-INF/maven/org.webjars.npm/" + webJar + "/pom.properties";
        try (InputStream in = WebAssets.class.getResourceAsStream(name)) {
            if (in == null) {
                return Optional.empty();
            }
            Properties properties = new Properties();
            properties.load(in);
            return Optional.ofNullable(properties.getProperty("version"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name, e);
        }
    }

    private static Optional<byte[]> read(String name) {
        try (InputStream in = WebAssets.class.getResourceAsStream(name)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name, e);
        }
    }
}
