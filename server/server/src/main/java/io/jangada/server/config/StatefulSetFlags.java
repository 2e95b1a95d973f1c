package io.jangada.server.config;

import io.jangada.kubernetes.StatefulSetConfig;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the flags of a member that runs in a StatefulSet. */
final class StatefulSetFlags {
    private static final Pattern NAMES =
            Pattern.compile("([a-z0-9][a-z0-9-]{0,62})/([a-z0-9][a-z0-9-]{0,62})");

    private StatefulSetFlags() {}

    /** Returns null if no StatefulSet is named. */
    static @Nullable StatefulSetConfig read(Flags flags) throws StartupException {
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
}
