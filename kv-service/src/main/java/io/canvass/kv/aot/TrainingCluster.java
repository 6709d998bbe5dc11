package io.canvass.kv.aot;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.tools.Kvctl;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.util.FileSystemUtils;

/** Temporary nodes on the loopback interface, secured as by {@code kvctl init}. The first one records the cache. */
final class TrainingCluster implements AutoCloseable {
    private static final int MAX_NODES = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern UP = Pattern.compile(" is up: .* HTTP on port (\\d+),");
    /** Machine code in a cache crashes a processor that has fewer features than this one (JDK-8388703). */
    static final List<String> NO_MACHINE_CODE = List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching");

    /**
     * Compiler directives that exclude startup code from optimization. A node compiles each method as the training did,
     * and optimizing these methods would only slow down its start.
     */
    private static final String START_UP_CODE = """
            [{match: ["org/springframework/*.*", "org/hibernate/*.*", "jdk/internal/classfile/*.*", "jdk/internal/constant/*.*",
                      "jdk/internal/loader/*.*", "java/lang/classfile/*.*", "java/lang/constant/*.*", "java/util/jar/*.*",
                      "java/util/zip/Zip*.*", "sun/reflect/*.*", "sun/net/www/*.*", "sun/util/locale/*.*"],
              c2: {Exclude: true}}]""";

    private final Path cache;
    private final Path folder;
    private final List<Process> nodes = new CopyOnWriteArrayList<>();
    /** The etcd ports, and then the peer ports. */
    private final List<Integer> ports = freePorts(2 * MAX_NODES);

    TrainingCluster(Path cache) throws IOException {
        this.cache = cache;
        this.folder = Files.createTempDirectory(Objects.requireNonNull(cache.getParent()), "train.");
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    static String nodeId(int node) {
        return "train-" + node;
    }

    String adminToken() throws IOException {
        return Files.readString(folder.resolve("admin/admin-token")).strip();
    }

    /** Trusts the CA of the started nodes. */
    SslBundle trust() throws IOException {
        String authority = Files.readString(folder.resolve("admin/ca.crt"));
        return SslBundle.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate(authority)));
    }

    /** Runs {@code kvctl init}. */
    static void init(Path folder, Stream<String> arguments) throws IOException {
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said);
        if (Kvctl.run(out, out, Stream.concat(Stream.of("init", "--dir=" + folder), arguments).toArray(String[]::new)) != 0) {
            throw new IOException(said.toString());
        }
    }

    int etcdPort(int node) {
        return ports.get(node);
    }

    /** @return the URLs of the nodes */
    List<String> start(int count, List<String> flags) throws IOException, InterruptedException {
        String voters = IntStream.range(0, count)
                .mapToObj(node -> nodeId(node) + "@127.0.0.1:" + ports.get(MAX_NODES + node))
                .collect(Collectors.joining(","));
        init(folder, IntStream.range(0, count).mapToObj(node -> nodeId(node) + "=127.0.0.1"));
        Path directives = Files.writeString(folder.resolve("directives.json"), START_UP_CODE);
        for (int node = 0; node < count; node++) {
            Path home = folder.resolve(nodeId(node));
            List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
            command.addAll(NO_MACHINE_CODE);
            command.add("-XX:CompilerDirectivesFile=" + directives);
            command.addAll(flags);
            command.addAll(List.of(
                    node == 0 ? "-XX:AOTCacheOutput=" + folder.resolve("cache") : "-XX:TieredStopAtLevel=1",
                    "-jar", System.getProperty("java.class.path"),
                    // Ignore the user's settings, here and in the environment: they may name real data or a real cluster.
                    "--spring.config.location=classpath:/application.yaml,file:" + home.resolve("application.yaml"),
                    "--canvass.beside-jar=", "--server.port=0", "--kv.cluster.voters=" + voters));
            command.addAll(pathsIn(home));
            command.add("--kv.etcd.port=" + etcdPort(node));
            nodes.add(isolated(command, logFile(node)).start());
        }
        List<String> urls = new ArrayList<>();
        for (int node = 0; node < count; node++) {
            urls.add("https://127.0.0.1:" + awaitPort(node));
        }
        return urls;
    }

    /** The node does not run in its folder, because the JVM flags may have relative paths too. */
    private static List<String> pathsIn(Path home) {
        List<String> paths = new ArrayList<>(List.of(
                "--kv.data-dir=" + home.resolve("data"), "--kv.security.admin-token-file=" + home.resolve("admin-token.sha256")));
        for (String bundle : List.of("--spring.ssl.bundle.pem.http", "--spring.ssl.bundle.pem.peers")) {
            paths.add(bundle + ".keystore.certificate=" + home.resolve("tls/node.crt"));
            paths.add(bundle + ".keystore.private-key=" + home.resolve("tls/node.key"));
            paths.add(bundle + ".truststore.certificate=" + home.resolve("tls/ca.crt"));
        }
        return paths;
    }

    /** A process that gets none of the user's settings from the environment. */
    static ProcessBuilder isolated(List<String> command, Path log) {
        ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        process.environment().keySet().removeIf(name -> name.matches("(?i)(KV|KVCTL|SERVER|SPRING|MANAGEMENT|LOGGING)[_.].*|PORTFILE"));
        return process;
    }

    /** Keeps each port open while the next is chosen, so that no port is chosen twice. */
    static List<Integer> freePorts(int count) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<Integer> chosen = count == 1 ? new ArrayList<>() : freePorts(count - 1);
            chosen.add(free.getLocalPort());
            return chosen;
        }
    }

    private String awaitPort(int node) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (nodes.stream().allMatch(Process::isAlive) && deadline - System.nanoTime() > 0) {
            Matcher up = UP.matcher(log(node));
            if (up.find()) {
                return up.group(1);
            }
            Thread.sleep(100);
        }
        int failed = nodes.stream().filter(each -> !each.isAlive()).findFirst().map(nodes::indexOf).orElse(node);
        throw new IOException("A training node did not start. Its log:\n" + log(failed));
    }

    /** Ends a node's process without a shutdown, like a crash. */
    void kill(int node) {
        nodes.get(node).destroyForcibly().onExit().join();
    }

    /** Stops the recording node, whose JVM writes the cache as it exits. */
    void writeCache() throws IOException, InterruptedException {
        nodes.getFirst().destroy();
        Path written = folder.resolve("cache");
        if (!nodes.getFirst().waitFor(TIMEOUT) || !Files.isRegularFile(written)) {
            throw new IOException("The JVM wrote no cache. Its log:\n" + log(0));
        }
        Files.move(written, cache, StandardCopyOption.ATOMIC_MOVE);
    }

    private Path logFile(int node) {
        return folder.resolve(nodeId(node) + ".log");
    }

    private String log(int node) throws IOException {
        return new String(Files.readAllBytes(logFile(node)), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
        FileSystemUtils.deleteRecursively(folder.toFile());
    }
}
