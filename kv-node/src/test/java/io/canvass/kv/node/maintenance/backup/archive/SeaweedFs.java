package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.support.files.Programs;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.Assumptions;

import static org.awaitility.Awaitility.await;

/** A real S3 server on loopback, without telemetry. It has one empty bucket, and checks signatures. */
public final class SeaweedFs implements AutoCloseable {
    public static final String BUCKET = "backups";

    private final int port = Ports.next();
    private final int tlsPort = Ports.next();
    private final Path folder;
    private final Process process;

    public SeaweedFs(Path folder) throws IOException {
        Assumptions.assumeTrue(Programs.isInstalled("weed"), "SeaweedFS is not installed");
        this.folder = Files.createDirectories(folder);
        TestAuthority authority = new TestAuthority("store");
        TestAuthority.Issued issued = authority.issue("localhost");
        Files.writeString(caFile(), authority.pem());
        Files.writeString(folder.resolve("tls.crt"), issued.certificatePem());
        Files.writeString(folder.resolve("tls.key"), issued.keyPem());
        Files.writeString(credentials(), "AWS_ACCESS_KEY_ID=canvass\nAWS_SECRET_ACCESS_KEY=test/secret+1\n");
        Files.writeString(folder.resolve("s3.json"), """
                {"identities": [{"name": "canvass", "credentials": [{"accessKey": "canvass", "secretKey": "test/secret+1"}],
                  "actions": ["Admin", "Read", "List", "Write"]}]}""");
        ProcessBuilder server = new ProcessBuilder("weed", "-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=100", "-volume.max=30", "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock", "-s3", "-s3.localSocket=s3.sock", "-s3.config=s3.json", "-s3.port.iceberg=0",
                "-s3.port=" + port, "-s3.port.https=" + tlsPort, "-s3.cert.file=tls.crt", "-s3.key.file=tls.key");
        Stream.of("master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc", "s3.port.grpc")
                .forEach(name -> server.command().add("-" + name + "=" + Ports.next()));
        server.environment().keySet().retainAll(Set.of("PATH"));
        process = server.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start();
        try (S3Connection connection = connect()) {
            await("SeaweedFS").atMost(Duration.ofMinutes(2)).ignoreExceptions().failFast(() -> !process.isAlive())
                    .untilAsserted(() -> connection.client().createBucket(request -> request.bucket(BUCKET)));
        } catch (RuntimeException e) {
            close();
            throw new IOException(Files.readString(folder.resolve("log")), e);
        }
    }

    S3Connection connect() {
        return new S3Connection(new S3Access(settings(), ""));
    }

    public int tlsPort() {
        return tlsPort;
    }

    public Path credentials() {
        return folder.resolve("credentials");
    }

    public Path caFile() {
        return folder.resolve("ca.crt");
    }

    public KvProperties.S3 settings() {
        return S3Settings.of("endpoint=http://127.0.0.1:" + port, "credentials-file=" + credentials());
    }

    public Destination destination(String prefix) {
        return new S3Destination(S3Address.parse("s3://" + BUCKET + "/" + prefix), new S3Access(settings(), ""));
    }

    public static List<String> unfinished(Destination destination) throws IOException {
        List<String> names = new ArrayList<>();
        destination.discardUnfinished(name -> {
            names.add(name);
            return false;
        });
        return names;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
