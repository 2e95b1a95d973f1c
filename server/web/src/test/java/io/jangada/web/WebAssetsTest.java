package io.jangada.web;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

class WebAssetsTest {
    private final WebAssets assets = WebAssets.console();

    @Test
    void findsSharedFile() {
        WebAsset asset = assets.find("shared/theme.css").orElseThrow();

        assertThat(asset.contentType()).isEqualTo("text/css; charset=utf-8");
        assertThat(UTF_8.decode(asset.content()).toString()).contains(":root");
    }

    @Test
    void findsWebJarFileWithoutVersionInPath() {
        WebAsset asset = assets.find("vendor/uplot/dist/uPlot.esm.js").orElseThrow();

        assertThat(asset.contentType()).isEqualTo("text/javascript; charset=utf-8");
        assertThat(UTF_8.decode(asset.content()).toString()).contains("uPlot");
    }

    @Test
    void etagDependsOnContent() {
        String etag = assets.find("shared/theme.css").orElseThrow().etag();

        assertThat(assets.find("shared/theme.css").orElseThrow().etag()).isEqualTo(etag);
        assertThat(assets.find("shared/html.js").orElseThrow().etag()).isNotEqualTo(etag);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "shared",
                "shared/",
                "shared/missing.js",
                "shared/../playground/main.js",
                "shared//theme.css",
                "/shared/theme.css",
                "playground/index.html",
                "vendor/lit-html.js",
                "vendor/missing/missing.js",
                "vendor/lit-html/package.json",
                "shared/../WebAssets.class"
            })
    void findsNothingElse(String path) {
        assertThat(assets.find(path)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lit-html", "uplot"})
    void typeDeclarationsHaveVersionOfWebJar(String library) throws IOException {
        Matcher served =
                Pattern.compile("<artifactId>" + library + "</artifactId>\\s*<version>([^<]+)<")
                        .matcher(Files.readString(Path.of("pom.xml")));

        assertThat(served.find()).isTrue();
        assertThat(Files.readString(Path.of("package.json")))
                .contains("\"%s\": \"%s\"".formatted(library, served.group(1)));
    }
}
