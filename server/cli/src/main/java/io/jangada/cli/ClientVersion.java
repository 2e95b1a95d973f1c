package io.jangada.cli;

/** The version numbers that {@code jangada version} prints. */
public final class ClientVersion {

    /** Must equal the version in the pom; a test checks this. */
    public static final String NUMBER = "0.9.0";

    /** The version of the etcd API that the client speaks. */
    private static final String API = "3.7";

    static final String TEXT = "jangada version: " + NUMBER + "\nAPI version: " + API + "\n";

    private ClientVersion() {}
}
