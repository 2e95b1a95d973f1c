package io.jangada.kubernetes;

import java.nio.file.Path;
import java.util.List;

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

    public StatefulSetConfig {
        ownPeerUrls = List.copyOf(ownPeerUrls);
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
