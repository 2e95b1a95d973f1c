package io.jangada.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Builds the programs in {@code bench/src/main/go}, which use etcd's Go client. */
public final class GoPrograms {
    private static final String BUILD =
            "cd \"$1\" && GO111MODULE=off GOPATH=/usr/share/gocode${GOPATH:+:$GOPATH} go build -o"
                    + " \"$2\"";

    private GoPrograms() {}

    /** Returns the program's path. Go does nothing if the program is current. */
    public static Path build(String name) throws IOException, InterruptedException {
        Path module = Path.of(System.getProperty("jangada.root"), "tools/bench").toAbsolutePath();
        Path source = module.resolve("src/main/go/" + name);
        Path program = module.resolve("target/go/" + name);
        try {
            ExternalCommands.run(List.of("sh", "-c", BUILD, "sh", "" + source, "" + program));
        } catch (IOException failed) {
            throw new IOException(
                    "the load needs Debian's golang-go and golang-etcd-server-dev: "
                            + failed.getMessage(),
                    failed);
        }
        return program;
    }
}
