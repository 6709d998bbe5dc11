package io.canvass.kv.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The main class of {@code scripts/fuzz}. Fuzzes the nodes' HTTP, peer and etcd ports in turn until time is up. On a failure, it
 * prints how to reproduce it and exits with status 1.
 */
public final class Fuzz {
    private static final int HTTP_TURN = 200;
    private static final int PEER_TURN = 40;
    private static final int ETCD_TURN = 100;
    private static final Duration BETWEEN_REPORTS = Duration.ofMinutes(1);
    /** How many more threads and open files an idle node may have than it had after the first rounds. */
    private static final int MORE_THREADS = 40;

    private static final int MORE_FILES = 60;
    private static final long WARM_TURNS = 3;
    private static final long REST_MILLIS = 15_000;

    private final List<Node> nodes;
    private final Random numbers;
    private final long endNanos;
    private long turns;
    private long peerConnections;

    private Fuzz(List<Node> nodes, long seed, Duration time) {
        this.nodes = nodes;
        this.numbers = new Random(seed);
        this.endNanos = System.nanoTime() + time.toNanos();
    }

    /** @param log the node's log file, which may grow while it is read */
    private record Node(int httpPort, int peerPort, int etcdPort, Path log, HttpFuzz http) {}

    /**
     * Arguments: the seed; the minutes; {@code http:K}, {@code peer:K} or {@code etcd:K} to replay one connection, otherwise
     * {@code -}; and {@code httpPort,peerPort,etcdPort,logFile} for each node.
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        List<Node> nodes = new ArrayList<>();
        for (String node : args[3].split(" ", -1)) {
            String[] parts = node.split(",", 4);
            int http = Integer.parseInt(parts[0]);
            nodes.add(new Node(http, Integer.parseInt(parts[1]), Integer.parseInt(parts[2]), Path.of(parts[3]), new HttpFuzz(http)));
        }
        Fuzz fuzz = new Fuzz(nodes, Long.parseLong(args[0]), Duration.ofMinutes(Long.parseLong(args[1])));
        Optional<String> fault = args[2].equals("-") ? fuzz.run() : fuzz.alone(args[2]);
        fault.ifPresent(what -> {
            System.out.println("FAILED\n" + what);
            System.exit(1);
        });
        System.out.println("Nothing found.");
    }

    private Optional<String> alone(String which) throws IOException {
        long number = Long.parseLong(which.substring(which.indexOf(':') + 1));
        Node node = nodes.getFirst();
        if (which.startsWith("http:")) {
            return node.http().next(number);
        }
        if (which.startsWith("etcd:")) {
            return new EtcdFuzz(node.etcdPort()).next(number);
        }
        PeerFuzz peer = new PeerFuzz(node.peerPort(), node.httpPort());
        return peer.next(number).or(() -> looked(peer));
    }

    private Optional<String> run() throws IOException, InterruptedException {
        List<Load> before = List.of();
        long reportNanos = System.nanoTime();
        while (System.nanoTime() < endNanos) {
            Node node = nodes.get((int) (turns % nodes.size()));
            Optional<String> fault = turn(node);
            if (fault.isPresent()) {
                return fault.map(what -> what + "\nWhile fuzzing port " + node.httpPort() + ". " + summary());
            }
            turns++;
            if (before.isEmpty() && turns == WARM_TURNS * nodes.size()) {
                before = loads();
            }
            if (System.nanoTime() > reportNanos) {
                reportNanos = System.nanoTime() + BETWEEN_REPORTS.toNanos();
                System.out.println(summary());
            }
        }
        System.out.println(summary());
        return before.isEmpty() ? logs() : grown(before).or(this::logs);
    }

    private Optional<String> turn(Node node) throws IOException {
        for (int i = 0; i < HTTP_TURN && System.nanoTime() < endNanos; i++) {
            long number = numbers.nextLong();
            Optional<String> fault = node.http().next(number);
            if (fault.isPresent()) {
                return fault.map(what -> what + "\nAlone again: scripts/fuzz --only http:" + number);
            }
        }
        Plain.endLeases(node.httpPort());
        PeerFuzz peer = new PeerFuzz(node.peerPort(), node.httpPort());
        for (int i = 0; i < PEER_TURN && System.nanoTime() < endNanos; i++) {
            long number = numbers.nextLong();
            Optional<String> fault = peer.next(number);
            peerConnections++;
            if (fault.isPresent()) {
                return fault.map(what -> what + "\nAfter the peer connection: scripts/fuzz --only peer:" + number
                        + ", or one of the twenty before it");
            }
        }
        Optional<String> changed = peer.look();
        return changed.isPresent() ? changed : etcdTurn(node);
    }

    private Optional<String> etcdTurn(Node node) throws IOException {
        EtcdFuzz etcd = new EtcdFuzz(node.etcdPort());
        for (int i = 0; i < ETCD_TURN && System.nanoTime() < endNanos; i++) {
            long number = numbers.nextLong();
            Optional<String> fault = etcd.next(number);
            if (fault.isPresent()) {
                return fault.map(what -> what + "\nAlone again: scripts/fuzz --only etcd:" + number);
            }
        }
        // An expiry would change the revision during the other turns.
        etcd.endLeases();
        return Optional.empty();
    }

    private static Optional<String> looked(PeerFuzz peer) {
        try {
            return peer.look();
        } catch (IOException e) {
            return Optional.of("The node does not answer any more: " + e.getMessage());
        }
    }

    private String summary() {
        StringBuilder text = new StringBuilder(turns + " turns, " + peerConnections + " connections to peer ports");
        nodes.forEach(node -> text.append("\n  ").append(node.httpPort()).append(": ").append(node.http().summary()));
        return text.toString();
    }

    /** Waits for abandoned connections to close, then reports a node whose threads or open files have grown too much. */
    private Optional<String> grown(List<Load> before) throws IOException, InterruptedException {
        Thread.sleep(REST_MILLIS);
        List<Load> after = loads();
        System.out.println("Before: " + before + "\nAfter:  " + after);
        for (int i = 0; i < after.size(); i++) {
            if (after.get(i).threads > before.get(i).threads + MORE_THREADS
                    || after.get(i).files > before.get(i).files + MORE_FILES) {
                return Optional.of("Threads or files have grown: " + before.get(i) + ", " + after.get(i));
            }
        }
        return Optional.empty();
    }

    private Optional<String> logs() {
        try {
            for (Node node : nodes) {
                List<String> complaints = NodeLog.complaints(Files.readString(node.log()));
                if (!complaints.isEmpty()) {
                    return Optional.of("The log " + node.log() + " complains " + complaints.size() + " times:\n"
                            + String.join("\n", complaints.subList(0, Math.min(20, complaints.size()))));
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("A log cannot be read: " + e.getMessage());
        }
    }

    private List<Load> loads() throws IOException {
        List<Load> loads = new ArrayList<>();
        for (Node node : nodes) {
            loads.add(Load.of(node));
        }
        return loads;
    }

    /**
     * A node's resource usage, read from its metrics. Only threads and open files are checked for growth. Heap and direct
     * memory need no such check, because the JVM enforces its own limits on them.
     */
    private record Load(double threads, double files, double heapMiB) {
        static Load of(Node node) throws IOException {
            String metrics = Plain.get(node.httpPort(), "/actuator/prometheus").map(Answer::body).orElse("");
            return new Load(
                    sum(metrics, "jvm_threads_live_threads"),
                    sum(metrics, "process_files_open_files") - tables(node),
                    sum(metrics, "jvm_memory_used_bytes\\{area=\"heap\"[^}]*}") / (1 << 20));
        }

        /** Counts the databases' SST files. They grow with the data and have their own limit, so they are not leaks. */
        private static long tables(Node node) throws IOException {
            try (Stream<Path> all = Files.walk(node.log().resolveSibling("data"))) {
                return all.filter(file -> file.toString().endsWith(".sst")).count();
            }
        }

        private static double sum(String metrics, String name) {
            Matcher matcher = Pattern.compile("(?m)^" + name + "(?:\\{[^}]*})? ([0-9.E]+)$").matcher(metrics);
            double sum = 0;
            while (matcher.find()) {
                sum += Double.parseDouble(matcher.group(1));
            }
            return sum;
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.0f threads, %.0f files, %.0f MiB of heap", threads, files, heapMiB);
        }
    }
}
