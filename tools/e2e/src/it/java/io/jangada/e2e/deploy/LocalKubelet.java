package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.e2e.clients.KubernetesControlPlane;
import io.jangada.e2e.deploy.LocalContainers.Container;
import io.jangada.testing.Await;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Does for the pods of one namespace what a kubelet and the cluster's DNS would do: it reads them
 * from the API server, resolves their variables and volumes for {@link LocalContainers}, and sends
 * their probes. It reports no status back, and knows only the fields that the chart uses.
 */
record LocalKubelet(
        KubernetesControlPlane kubernetes,
        URI api,
        Path apiCa,
        String namespace,
        LocalContainers containers) {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final Pattern ANNOTATION = Pattern.compile("metadata\\.annotations\\['(.+)']");

    /** Returns an object, such as {@code pod/NAME}, or a list of objects. */
    JsonObject get(String... arguments) {
        List<String> all = new ArrayList<>(List.of("get", "-n", namespace, "--output=json"));
        all.addAll(List.of(arguments));
        return JsonParser.parseString(kubernetes.kubectlOk(all.toArray(String[]::new)))
                .getAsJsonObject();
    }

    /** Waits until the controllers have created, and admission has accepted, the pods. */
    List<JsonObject> awaitPods(String selector, int count) {
        Await.sparingly(
                count + " pods with " + selector,
                () -> objects(get("pods", "-l", selector), "items").size() == count);
        return objects(get("pods", "-l", selector), "items");
    }

    /**
     * Publishes the DNS names of the Services. As no pod is ready yet, a headless Service has names
     * only if it publishes not-ready addresses. Any other leads to the first pod that it selects.
     */
    void publishServices() throws IOException {
        List<JsonObject> pods = objects(get("pods"), "items");
        for (JsonObject service : objects(get("services"), "items")) {
            String domain = name(service) + "." + namespace + ".svc.cluster.local";
            JsonObject spec = service.getAsJsonObject("spec");
            List<JsonObject> selected = pods.stream().filter(pod -> selects(service, pod)).toList();
            for (JsonObject port : objects(spec, "ports")) {
                assertThat(port(selected.getFirst(), text(port, "targetPort")))
                        .isEqualTo(port.get("port").getAsInt());
            }
            if (!text(spec, "clusterIP").equals("None")) {
                containers.publish(domain, name(selected.getFirst()));
            } else if (spec.has("publishNotReadyAddresses")) {
                for (JsonObject pod : selected) {
                    if (text(pod, "spec.subdomain").equals(name(service))) {
                        containers.publish(text(pod, "spec.hostname") + "." + domain, name(pod));
                    }
                }
            }
        }
    }

    static boolean selects(JsonObject service, JsonObject pod) {
        return at(pod, "metadata.labels")
                .getAsJsonObject()
                .entrySet()
                .containsAll(at(service, "spec.selector").getAsJsonObject().entrySet());
    }

    /** Prepares the pod's only container, with a token of its service account. */
    Container container(JsonObject pod) throws IOException {
        return prepare(pod, mainContainer(pod));
    }

    /** Prepares the init container with this name. */
    Container initContainer(JsonObject pod, String name) throws IOException {
        return prepare(pod, named(objects(pod, "spec.initContainers"), name));
    }

    private static JsonObject mainContainer(JsonObject pod) {
        return objects(pod, "spec.containers").getFirst();
    }

    private Container prepare(JsonObject pod, JsonObject container) throws IOException {
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("KUBERNETES_SERVICE_HOST", api.getHost());
        environment.put("KUBERNETES_SERVICE_PORT", "" + api.getPort());
        for (JsonObject variable : objects(container, "env")) {
            environment.put(
                    text(variable, "name"),
                    variable.has("value")
                            ? expand(text(variable, "value"), environment)
                            : valueFrom(pod, variable.getAsJsonObject("valueFrom")));
        }
        List<String> command = new ArrayList<>();
        if (!container.has("command")) {
            command.add("jangada");
        }
        for (String field : List.of("command", "args")) {
            if (container.has(field)) {
                container
                        .getAsJsonArray(field)
                        .forEach(word -> command.add(expand(word.getAsString(), environment)));
            }
        }
        Map<String, Path> mounts = new HashMap<>();
        for (JsonObject mount : objects(container, "volumeMounts")) {
            JsonObject volume = named(objects(pod, "spec.volumes"), text(mount, "name"));
            mounts.put(text(mount, "mountPath"), directory(pod, volume));
        }
        return new Container(name(pod), command, environment, mounts);
    }

    /** As in Kubernetes, a reference to a variable that is not defined yet stays as it is. */
    private static String expand(String text, Map<String, String> defined) {
        return VARIABLE.matcher(text)
                .replaceAll(use ->
                        Matcher.quoteReplacement(defined.getOrDefault(use.group(1), use.group())));
    }

    private String valueFrom(JsonObject pod, JsonObject source) {
        if (source.has("fieldRef")) {
            String path = text(source, "fieldRef.fieldPath");
            Matcher annotation = ANNOTATION.matcher(path);
            if (!annotation.matches()) {
                return text(pod, path);
            }
            JsonElement value =
                    at(pod, "metadata.annotations").getAsJsonObject().get(annotation.group(1));
            return value == null ? "" : value.getAsString();
        }
        String kind = source.has("secretKeyRef") ? "secret" : "configMap";
        JsonObject reference = source.getAsJsonObject(kind + "KeyRef");
        return Objects.requireNonNull(
                data(kind, text(reference, "name")).get(text(reference, "key")));
    }

    private Map<String, String> data(String kind, String name) {
        Map<String, String> data = new HashMap<>();
        if (get(kind, name).get("data") instanceof JsonObject entries) {
            entries.asMap().forEach((key, value) -> data.put(key, value.getAsString()));
        }
        if (kind.equals("secret")) {
            data.replaceAll((_, value) ->
                    new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8));
        }
        return data;
    }

    private Path directory(JsonObject pod, JsonObject volume) throws IOException {
        if (volume.has("persistentVolumeClaim")) {
            String claim = text(volume, "persistentVolumeClaim.claimName");
            return containers.volume(name(get("persistentvolumeclaim", claim)));
        }
        Path directory = containers.volume(name(pod) + "." + text(volume, "name"));
        if (volume.has("emptyDir")) {
            return directory;
        }
        if (volume.has("projected")) {
            String account = text(pod, "spec.serviceAccountName");
            Files.writeString(
                    directory.resolve("token"),
                    kubernetes.kubectlOk("create", "token", account, "-n", namespace));
            Files.writeString(directory.resolve("ca.crt"), Files.readString(apiCa));
            return directory;
        }
        String kind = volume.has("secret") ? "secret" : "configMap";
        JsonObject source = volume.getAsJsonObject(kind);
        String name = text(source, kind.equals("secret") ? "secretName" : "name");
        if (source.has("optional")
                && kubernetes.kubectl("get", "-n", namespace, kind, name).status() != 0) {
            return directory;
        }
        for (Map.Entry<String, String> entry : data(kind, name).entrySet()) {
            Path file = directory.resolve(entry.getKey());
            Files.deleteIfExists(file);
            Files.writeString(file, entry.getValue());
            Files.setPosixFilePermissions(file, permissions(source.get("defaultMode").getAsInt()));
        }
        return directory;
    }

    private static Set<PosixFilePermission> permissions(int mode) {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        int bit = 0400;
        for (PosixFilePermission permission : PosixFilePermission.values()) {
            if ((mode & bit) != 0) {
                permissions.add(permission);
            }
            bit >>= 1;
        }
        return permissions;
    }

    /** Sends one of the pod's probes, such as {@code livenessProbe}, with its own timeout. */
    boolean passes(JsonObject pod, String kind) {
        JsonObject probe = mainContainer(pod).getAsJsonObject(kind);
        String endpoint = containers.endpoint(name(pod), port(pod, text(probe, "httpGet.port")));
        String url = text(probe, "httpGet.scheme") + "://" + endpoint + text(probe, "httpGet.path");
        try {
            HttpURLConnection request =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            request.setReadTimeout(probe.get("timeoutSeconds").getAsInt() * 1000);
            try {
                return request.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                request.disconnect();
            }
        } catch (IOException failed) {
            return false;
        }
    }

    void await(JsonObject pod, String probe) {
        Await.sparingly(name(pod) + " passes its " + probe, () -> passes(pod, probe));
    }

    private static int port(JsonObject pod, String name) {
        return named(objects(mainContainer(pod), "ports"), name).get("containerPort").getAsInt();
    }

    private static JsonObject named(List<JsonObject> all, String name) {
        return all.stream()
                .filter(each -> text(each, "name").equals(name))
                .findFirst()
                .orElseThrow();
    }

    static String name(JsonObject object) {
        return text(object, "metadata.name");
    }

    /** Returns the text at a path of field names, such as {@code metadata.name}. */
    static String text(JsonObject object, String path) {
        return at(object, path).getAsString();
    }

    static List<JsonObject> objects(JsonObject object, String path) {
        return at(object, path).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static JsonElement at(JsonObject object, String path) {
        JsonElement element = object;
        for (String field : path.split("\\.", -1)) {
            element = Objects.requireNonNull(element.getAsJsonObject().get(field), path);
        }
        return element;
    }
}
