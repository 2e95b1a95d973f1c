package io.jangada.bench.cluster;

import java.nio.file.Path;
import java.util.List;

/** The servers that can be measured. Both accept etcd's flags. */
public enum ServerProduct {
    JANGADA("jangada"),
    ETCD("etcd");

    public final String label;

    ServerProduct(String label) {
        this.label = label;
    }

    /** Returns the path of the {@code jangada} command. */
    public static String launcher() {
        return Path.of(System.getProperty("jangada.root"), "jangada").toString();
    }

    /** Returns the command that starts a member with the launcher of any checkout. */
    public static List<String> jangada(String launcher) {
        return List.of(launcher, "server", "--log-level", "warn");
    }

    public List<String> command() {
        return this == ETCD
                ? List.of(EtcdOption.program(), "--log-level", "error")
                : jangada(launcher());
    }

    /** Returns the product's client for the shell. */
    public String commandLine() {
        return this == ETCD ? "etcdctl" : launcher();
    }
}
