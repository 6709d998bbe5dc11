package io.canvass.kv.node.support.etcd;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.Shell;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.StatusRequest;
import io.canvass.raft.transport.Ports;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import org.springframework.util.FileSystemUtils;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * A one-member etcd in its own process, on loopback. It is the first {@code etcd} on the PATH, and a test is skipped if there is
 * none. Such tests have the tag {@code promise}.
 */
public final class RealEtcd implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(1);
    private static final Path RAM_DISK = Path.of("/dev/shm");
    /** etcd allocates two log files of 64 MB at once, and a container's RAM disk may be smaller. */
    private static final long NEEDED_BYTES = 1L << 30;

    private final int port = Ports.next();
    private final List<String> command = new ArrayList<>();
    private final Path folder;
    private final ManagedChannel channel;
    /** Ends etcd if the JVM exits during a test. */
    private final Thread lastResort = new Thread(this::discard);
    private volatile Process process;

    private RealEtcd(Path program, List<String> flags, Optional<Path> snapshot) throws IOException {
        boolean inMemory = Files.isWritable(RAM_DISK) && Files.getFileStore(RAM_DISK).getUsableSpace() > NEEDED_BYTES;
        folder = inMemory ? Files.createTempDirectory(RAM_DISK, "canvass-etcd") : Files.createTempDirectory("canvass-etcd");
        String peer = "http://127.0.0.1:" + Ports.next();
        command.addAll(List.of(
                program.toString(), "--name=real", "--data-dir=" + folder.resolve("data"), "--listen-client-urls=" + url(),
                "--advertise-client-urls=" + url(), "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=real=" + peer, "--logger=zap", "--log-outputs=stderr", "--log-level=error"));
        // A further URL must not replace the one that this class uses.
        flags.forEach(flag -> command.add(flag.startsWith("--listen-client-urls=") ? flag + "," + url() : flag));
        snapshot.ifPresent(file -> snapshot("restore", file.toString(), "--name=real", "--data-dir=" + folder.resolve("data"),
                "--initial-advertise-peer-urls=" + peer, "--initial-cluster=real=" + peer));
        process = launch();
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        Runtime.getRuntime().addShutdownHook(lastResort);
    }

    /**
     * Starts an empty etcd, and waits until it answers.
     *
     * @param flags extra flags, such as {@code --max-txn-ops=1000}
     */
    public static RealEtcd start(String... flags) {
        return start(List.of(flags), Optional.empty());
    }

    /** Starts an etcd from a snapshot, and waits until it answers. */
    public static RealEtcd restore(Path snapshot) {
        return start(List.of("--heartbeat-interval=10", "--election-timeout=100"), Optional.of(snapshot));
    }

    /** Runs an offline {@code snapshot} command, which must succeed, and returns its output. Before etcd 3.5, etcdctl has these. */
    public static String snapshot(String... arguments) {
        Path etcdutl = program("etcd").resolveSibling("etcdutl");
        List<String> words = new ArrayList<>(List.of((Files.exists(etcdutl) ? etcdutl : program("etcdctl")).toString(), "snapshot"));
        words.addAll(List.of(arguments));
        Shell.Result result = Shell.run(Path.of(System.getProperty("java.io.tmpdir")), START_LIMIT, words);
        assertThat(result.exitValue()).as("%s", result).isZero();
        return result.out();
    }

    private static RealEtcd start(List<String> flags, Optional<Path> snapshot) {
        RealEtcd etcd;
        try {
            etcd = new RealEtcd(program("etcd"), flags, snapshot);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start etcd", e);
        }
        try {
            etcd.awaitAnswer();
        } catch (AssertionError | RuntimeException e) {
            etcd.close();
            throw e;
        }
        return etcd;
    }

    /** Finds {@code etcd} or {@code etcdctl} on the PATH, or skips the test. */
    public static Path program(String name) {
        Optional<Path> found = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, name).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), "Skipped: " + name + " is not on the PATH; Debian's etcd-server and etcd-client have it");
        return found.orElseThrow();
    }

    /** The same channel until {@link #close}, also after a restart. */
    public ManagedChannel channel() {
        return channel;
    }

    public int port() {
        return port;
    }

    /** The URL for gRPC and JSON. */
    public String url() {
        return "http://127.0.0.1:" + port;
    }

    /** Such as {@code 3.4.23}. */
    public String version() {
        return MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(START_LIMIT)
                .status(StatusRequest.getDefaultInstance())
                .getVersion();
    }

    /** Sends SIGKILL and waits for the process to exit. The data stays. */
    public void kill() {
        process.destroyForcibly().onExit().orTimeout(START_LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Kills etcd if it is running, starts it with the same data and ports, and waits until it answers. */
    public void restart() {
        kill();
        try {
            process = launch();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start etcd", e);
        }
        awaitAnswer();
    }

    /** etcd's errors, with the trace of a panic. */
    public String log() {
        try {
            return Files.readString(folder.resolve("log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
        discard();
        Runtime.getRuntime().removeShutdownHook(lastResort);
    }

    private Process launch() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()));
        // etcd takes further flags from these variables.
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
        // etcd 3.4 refuses to start on Arm without this.
        if (System.getProperty("os.arch").equals("aarch64")) {
            builder.environment().put("ETCD_UNSUPPORTED_ARCH", "arm64");
        }
        return builder.start();
    }

    private void awaitAnswer() {
        await("an answer of etcd").atMost(START_LIMIT).pollInterval(Duration.ofMillis(50)).until(() -> {
            assertThat(process.isAlive()).as("etcd is running. Its log:%n%s", log()).isTrue();
            channel.resetConnectBackoff();
            try {
                KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(Duration.ofSeconds(5))
                        .range(RangeRequest.newBuilder().setKey(copyFromUtf8("ready")).build());
                return true;
            } catch (StatusRuntimeException e) {
                return switch (e.getStatus().getCode()) {
                    case UNAVAILABLE, DEADLINE_EXCEEDED -> false;
                    // With authentication on, etcd refuses the call.
                    default -> true;
                };
            }
        });
    }

    private void discard() {
        kill();
        try {
            FileSystemUtils.deleteRecursively(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
