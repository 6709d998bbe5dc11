package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.ZonedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The measured times of the network and the disk, from which the best possible result of a row follows. */
public record Floor(double roundTripMillis, double syncMillis) {
    private static final int TRIALS = 301;
    /** The slower trials include waits for a core. */
    private static final double QUANTILE = 0.1;
    private static final int CLOSED_PORT = 9;
    private static final int BLOCK_BYTES = 4096;

    /** Runs {@link #main} on the first host, as a node is run. */
    static Floor measure(List<String> launcher, List<NamespacedNode> hosts) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", hosts.getFirst().inside("\"$@\""), "sh"));
        command.addAll(launcher);
        command.addAll(List.of(Repository.java(), "-cp", System.getProperty("java.class.path"), Floor.class.getName(), hosts.getLast().address()));
        Shell.Result result = Shell.run(Path.of("").toAbsolutePath(), Duration.ofMinutes(1), command);
        assertThat(result.exitValue()).as("%s", result).isZero();
        List<Double> millis = result.out().lines().map(Double::valueOf).toList();
        return new Floor(millis.getFirst(), millis.getLast());
    }

    /** The same links with a longer delay. */
    Floor inRegions() {
        Duration longer = Workloads.BETWEEN_REGIONS.minus(ZonedCluster.ONE_WAY);
        return new Floor(roundTripMillis + 2 * longer.toNanos() / 1e6, syncMillis);
    }

    double millis(double roundTrips, int syncs) {
        return roundTrips * roundTripMillis + syncs * syncMillis;
    }

    /** @param args the address of another host */
    public static void main(String[] args) throws IOException {
        double[] roundTrips = new double[TRIALS];
        double[] syncs = new double[TRIALS];
        try (FileChannel file = FileChannel.open(Path.of("sync-probe"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (int i = 0; i < TRIALS; i++) {
                roundTrips[i] = refusalMillis(new InetSocketAddress(InetAddress.ofLiteral(args[0]), CLOSED_PORT));
                file.write(ByteBuffer.allocate(BLOCK_BYTES), 0);
                long start = System.nanoTime();
                file.force(false);
                syncs[i] = (System.nanoTime() - start) / 1e6;
            }
        }
        System.out.println(Sample.quantile(Arrays.stream(roundTrips), QUANTILE) + "\n" + Sample.quantile(Arrays.stream(syncs), QUANTILE));
    }

    /** The other host's kernel refuses a connection in one round trip. */
    private static double refusalMillis(InetSocketAddress address) throws IOException {
        try (SocketChannel socket = SocketChannel.open()) {
            long start = System.nanoTime();
            try {
                socket.connect(address);
            } catch (ConnectException _) {
                return (System.nanoTime() - start) / 1e6;
            }
        }
        throw new IOException(address + " accepted a connection");
    }
}
