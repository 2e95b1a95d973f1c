package io.jangada.server.config;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The StatefulSet whose pods are the members. Their names and peer URLs differ only in the ordinal.
 *
 * @param ordinal the number of this member's pod
 * @param ownPeerUrls each has a host that starts with the name of this member's pod
 * @param credentials the directory with the files {@code token} and {@code ca.crt}
 */
public record StatefulSetConfig(
        String namespace, String name, int ordinal, List<String> ownPeerUrls, Path credentials) {
    /** Pods from this ordinal on never become members. */
    public static final int MEMBERS_MAX = 7;

    private static final Pattern NAMES =
            Pattern.compile("([a-z0-9][a-z0-9-]{0,62})/([a-z0-9][a-z0-9-]{0,62})");

    public StatefulSetConfig {
        ownPeerUrls = List.copyOf(ownPeerUrls);
    }

    /** Returns null if no StatefulSet is named. */
    static @Nullable StatefulSetConfig of(Flags flags) throws StartupException {
        Flag<String> flag = ServerFlags.KUBERNETES_STATEFULSET;
        String text = flags.text(flag);
        if (text.isEmpty()) {
            return null;
        }
        Matcher names = NAMES.matcher(text);
        if (!names.matches()) {
            throw new StartupException(flag + " must be NAMESPACE/NAME, was \"" + text + "\"");
        }
        String set = names.group(2);
        String pod = flags.text(ServerFlags.NAME);
        if (!pod.matches(set + "-(0|[1-9]\\d{0,8})")) {
            throw new StartupException(
                    "%s needs the pod's name as --name, such as %s-0, was \"%s\""
                            .formatted(flag, set, pod));
        }
        List<String> urls = MemberUrl.texts(flags.get(ServerFlags.INITIAL_ADVERTISE_PEER_URLS));
        for (String url : urls) {
            if (!url.matches("https?://" + pod + "[.:].*")) {
                throw new StartupException(
                        "%s needs peer URLs whose hosts start with the pod's name, %s, was %s"
                                .formatted(flag, pod, url));
            }
        }
        if (flags.isSet(ServerFlags.INITIAL_CLUSTER)) {
            throw new StartupException(
                    flag + " decides the members; remove " + ServerFlags.INITIAL_CLUSTER);
        }
        Flag<String> credentials = ServerFlags.KUBERNETES_CREDENTIALS;
        return new StatefulSetConfig(
                names.group(1),
                set,
                Integer.parseInt(pod.substring(set.length() + 1)),
                urls,
                ServerConfig.path(credentials.name(), flags.text(credentials)));
    }

    public String podName(int pod) {
        return name + "-" + pod;
    }

    public String ownName() {
        return podName(ordinal);
    }

    public List<String> peerUrls(int pod) {
        return ownPeerUrls.stream()
                .map(url -> url.replace("://" + ownName(), "://" + podName(pod)))
                .toList();
    }

    /** The name of the ConfigMap in which the pods keep what must outlive their volumes. */
    public String configMap() {
        return name + "-membership";
    }
}
