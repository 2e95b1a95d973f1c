package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftTestCluster;
import io.jangada.micrometer.RaftMetrics;
import io.jangada.spring.BootApplicationTest.Counter;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.ByteArrayResource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

class RaftNodeAutoConfigurationTest {
    @TempDir Path directory;

    private final ApplicationContextRunner bare =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(RaftNodeAutoConfiguration.class));

    private ApplicationContextRunner configured() {
        return bare.withBean(Counter.class)
                .withPropertyValues(
                        "jangada.node.cluster=counter",
                        "jangada.node.self=1",
                        "jangada.node.directory=" + directory,
                        "jangada.node.members.1=127.0.0.1:" + FreePorts.free());
    }

    @Test
    void exampleOfTheGuideBinds() throws IOException {
        String yaml = matches("../../docs/develop/spring.md", "(?s)```yaml(.*?)```").getFirst();
        var sources =
                new YamlPropertySourceLoader()
                        .load(
                                "guide",
                                new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)));

        RaftNodeProperties bound =
                new Binder(ConfigurationPropertySources.from(sources))
                        .bind(
                                RaftNodeProperties.PREFIX,
                                Bindable.of(RaftNodeProperties.class),
                                new NoUnboundElementsBindHandler(BindHandler.DEFAULT))
                        .get();

        assertThat(bound.members()).containsOnlyKeys(1L, 2L, 3L);
        assertThat(bound.tls()).hasNoNullFieldsOrProperties();
    }

    private static void assertFails(ApplicationContextRunner runner, String message) {
        runner.run(context ->
                assertThat(context.getStartupFailure()).hasStackTraceContaining(message));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cluster=a/b | jangada.node.cluster: cluster must be 1 to 64
                    self=2 | jangada.node: self is 2, but no member has that id
                    directory= | jangada.node.directory: directory must be a path
                    directory=${UNSET}/a | unresolved placeholder
                    members.2=b | jangada.node.members: the address of member 2 must be host:port
                    tls.authority=ca.pem | jangada.node.tls: certificate must be a path
                    tls.authority=a,tls.certificate=b,tls.key=c | jangada.node: tls:
                    tls.authority=a,tls.certificate=b,tls.key=c,plaintext=true | exclude each other
                    election-timeout=5 | jangada.node.election-timeout: electionTimeout in ms
                    request-timeout=1s | requestTimeout must be longer than electionTimeout
                    close-timeout=0 | jangada.node.close-timeout: closeTimeout must be
                    command-bytes-max=5GB | jangada.node.command-bytes-max: the size must be
                    clustre=a | [jangada.node.clustre] were left unbound
                    """)
    void namesAnInvalidProperty(String properties, String message) {
        String[] pairs =
                Stream.of(properties.split(","))
                        .map("jangada.node."::concat)
                        .toArray(String[]::new);

        assertFails(configured().withPropertyValues(pairs), message);

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void namesWhatIsMissing() {
        assertFails(bare, "No qualifying bean of type 'io.jangada.node.StateMachine");
        assertFails(bare.withBean(Counter.class), "jangada.node: cluster is required");
    }

    @Test
    void customizerOverridesProperties() {
        assertFails(
                configured().withBean(RaftNodeCustomizer.class, () -> builder -> builder.self(7)),
                "self is 7");
    }

    @Test
    void startsNothingIfDisabled() {
        configured()
                .withPropertyValues("jangada.node.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(RaftNode.class));
    }

    @Test
    void usesTheApplicationsMemberAndNeedsNoActuator() throws IOException {
        try (var cluster = RaftTestCluster.start(directory, 1, Counter::new)) {
            bare.withBean("own", RaftNode.class, () -> cluster.node(1))
                    .withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
                    .run(context ->
                            assertThat(context)
                                    .hasSingleBean(RaftNode.class)
                                    .hasSingleBean(RaftMetrics.class)
                                    .doesNotHaveBean("raftHealthIndicator"));
        }
    }

    @Test
    void pageAndMetadataListEveryProperty() throws IOException {
        List<String> properties =
                Stream.concat(namesIn(RaftNodeProperties.class), namesIn(RaftHostProperties.class))
                        .toList();

        assertThat(matches("../../docs/develop/spring.md", "(?m)^\\| `([a-z.-]+)`"))
                .isEqualTo(properties);
        assertThat(
                        matches(
                                "src/main/resources/META-INF/spring-configuration-metadata.json",
                                "\"jangada\\.(?:node|host)\\.(.+?)\""))
                .isEqualTo(properties);
    }

    private static Stream<String> namesIn(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .flatMap(component -> {
                    String name = DataObjectPropertyName.toDashedForm(component.getName());
                    return component.getType().isRecord()
                            ? namesIn(component.getType()).map(inner -> name + "." + inner)
                            : Stream.of(name);
                });
    }

    private static List<String> matches(String file, String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(Path.of(file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
