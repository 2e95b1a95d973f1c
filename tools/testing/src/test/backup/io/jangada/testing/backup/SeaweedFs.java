package io.jangada.testing.backup;

import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A real S3 server on loopback, with one bucket and one user. */
public final class SeaweedFs implements AutoCloseable {
    public static final String BUCKET = "backups";

    private static final List<String> SERVICES = List.of("s3", "master", "volume", "filer");

    private final Path folder;
    private final int firstPort = FreePorts.range(2 * SERVICES.size());
    private final S3Client client;
    private Process process;

    /** Starts the server, or skips the test if it is not installed. */
    public SeaweedFs(Path folder) throws IOException {
        Tools.assume("weed");
        this.folder = folder;
        Files.writeString(
                folder.resolve("users.json"),
                """
                {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """
                        .formatted(AwsSettings.ACCESS_KEY, AwsSettings.SECRET_KEY));
        new AwsSettings(endpoint()).close();
        client =
                S3Client.builder()
                        .endpointOverride(URI.create(endpoint()))
                        .forcePathStyle(true)
                        .region(Region.of(AwsSettings.REGION))
                        .credentialsProvider(() ->
                                AwsBasicCredentials.create(
                                        AwsSettings.ACCESS_KEY, AwsSettings.SECRET_KEY))
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .overrideConfiguration(all -> all.apiCallTimeout(Duration.ofSeconds(20)))
                        .build();
        process = launch();
        awaitWritable();
    }

    /** It has a host name, because a client puts the bucket into the path anyway at an address. */
    public String endpoint() {
        return "http://localhost:" + firstPort;
    }

    /** Returns a client that is independent of the code under test. */
    public S3Client client() {
        return client;
    }

    /** Returns the prefix of a command that runs with no other settings than this server's. */
    public List<String> commandPrefix() {
        return List.of(
                "env",
                "-i",
                "AWS_EC2_METADATA_DISABLED=true",
                "AWS_CONFIG_FILE=/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE=/dev/null",
                "AWS_ENDPOINT_URL=" + endpoint(),
                "AWS_REGION=" + AwsSettings.REGION,
                "AWS_ACCESS_KEY_ID=" + AwsSettings.ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY=" + AwsSettings.SECRET_KEY);
    }

    private Process launch() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Tools.find("weed").orElseThrow().toString());
        command.addAll(List.of("-logtostderr", "server", "-dir=.", "-s3", "-s3.config=users.json"));
        command.addAll(List.of("-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false"));
        command.addAll(List.of("-s3.port.iceberg=0", "-s3.iam=false", "-master.peers=none"));
        command.addAll(List.of("-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"));
        command.addAll(List.of("-volume.max=100", "-master.volumeSizeLimitMB=64"));
        command.add("-volume.minFreeSpace=1MiB");
        int port = firstPort;
        for (String service : SERVICES) {
            command.add("-%s.port=%d".formatted(service, port++));
            command.add("-%s.port.grpc=%d".formatted(service, port++));
        }
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        builder.environment().clear();
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        builder.environment().put("HOME", folder.toString());
        builder.environment().put("TMPDIR", folder.toString());
        return builder.start();
    }

    private Path log() {
        return folder.resolve("weed.log");
    }

    private void awaitWritable() throws IOException {
        Await.within(Await.TIMEOUT, Await.spaced(() -> !process.isAlive() || isWritable()));
        if (!isWritable()) {
            kill();
            throw new AssertionError("SeaweedFS did not start:\n" + Files.readString(log()));
        }
    }

    private boolean isWritable() {
        try {
            if (client.listBuckets().buckets().isEmpty()) {
                client.createBucket(create -> create.bucket(BUCKET));
            }
            client.putObject(put -> put.bucket(BUCKET).key("probe"), RequestBody.fromString("up"));
            return true;
        } catch (SdkException _) {
            return false;
        }
    }

    /** Sends SIGKILL, and waits until the server is gone. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Starts the killed server again, on the same files and ports. */
    public void restart() throws IOException {
        process = launch();
        awaitWritable();
    }

    @Override
    public void close() throws IOException {
        kill();
        client.close();
        // No flag moves these sockets, and a killed server leaves them behind.
        for (int i = 0; i < SERVICES.size(); i++) {
            String name =
                    "seaweedfs-%s-grpc-%d.sock".formatted(SERVICES.get(i), firstPort + 2 * i + 1);
            Files.deleteIfExists(Path.of("/tmp", name));
        }
    }
}
