package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

import static io.canvass.kv.e2e.benchmark.Comparison.progress;
import static org.assertj.core.api.Assertions.assertThat;

/** The short form of {@code bin/bench fleet}. It counts losses and connections, and judges no time. */
@Timeout(900)
@EnabledIf(
        value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks",
        disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("full")
public class FleetIT {
    private static final int SIZE = 60;
    private static final Duration TTL = Duration.ofSeconds(30);
    /** Those of the peers and of the generator. */
    private static final int OTHER_CONNECTIONS = 40;

    @Test
    void aFleetLosesNothingAndOpensFewConnections() throws IOException, InterruptedException {
        Namespaces.run(FleetIT.class, Duration.ofMinutes(12), List.of(), Repository.application());
    }

    /** @param args the JVM arguments of a node */
    public static void main(String[] args) {
        ZonedCluster.runAndExit(Tempo.PATIENT, List.of(args), List.of(), cluster -> {
            try {
                Files.writeString(Store.AUTHORITY, cluster.secured().authority.pem());
                run(new Store(new CanvassServers("Canvass", cluster),
                        new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()).next()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void run(Store store) throws InterruptedException {
        try (Fleet fleet = Fleet.start(store, Fleet.Kind.REAL, SIZE, TTL)) {
            assertThat(fleet.keys()).hasSize(SIZE);
            long before = fleet.acceptedConnections();
            for (int i = 0; i < 10; i++) {
                fleet.push();
            }
            long added = fleet.acceptedConnections() - before;
            progress("Ten pushes: " + added + " new connections; " + fleet.openConnections() + " are open");
            // A slow answer can cost a connection to each other node, but only once.
            assertThat(added).as("the new connections of ten pushes").isLessThanOrEqualTo(2L * SIZE);
            suffer(fleet, Fleet.Fault.PAUSE_ALL, 2 * SIZE);
            // About a third of the instances lose both of their connections.
            suffer(fleet, Fleet.Fault.KILL_LEADER, 2 * SIZE + OTHER_CONNECTIONS);
            assertThat(fleet.keys()).hasSize(SIZE);
            assertThat(fleet.lostLocks()).as("the lost locks").isZero();
        }
    }

    private static void suffer(Fleet fleet, Fleet.Fault fault, int mostConnections) throws InterruptedException {
        Fleet.Outcome outcome = fleet.suffer(fault);
        progress(fault.title + ": " + outcome);
        assertThat(outcome.keys()).as("the keys lost in %s", fault).isZero();
        assertThat(outcome.locks()).as("the locks lost in %s", fault).isZero();
        assertThat(outcome.connections()).as("the new connections in %s", fault).isLessThanOrEqualTo(mostConnections);
    }
}
