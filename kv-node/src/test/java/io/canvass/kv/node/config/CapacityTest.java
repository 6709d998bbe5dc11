package io.canvass.kv.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.canvass.kv.store.model.ApplyLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

class CapacityTest {
    private static final long MIB = 1 << 20;
    private static final KvProperties DEFAULTS =
            new Binder(new MapConfigurationPropertySource()).bindOrCreate(KvProperties.PREFIX, KvProperties.class);
    private static final KvProperties WITH_ETCD =
            new Binder(new MapConfigurationPropertySource(Map.of("kv.etcd.port", "2379")))
            .bindOrCreate(KvProperties.PREFIX, KvProperties.class);
    /** What the JVM reports for the flags of {@code bin/cluster}. */
    private static final Resources CLUSTER_SCRIPT = new Resources(241 * MIB, 20_000);

    private static List<Capacity.Port> ports() {
        List<Capacity.Port> ports = new ArrayList<>();
        for (int connections : List.of(-1, 100, 10_000)) {
            for (int features = 0; features < 4; features++) {
                ports.add(new Capacity.Port(connections, features % 2 == 1, features >= 2));
                ports.add(new Capacity.Port(connections, features % 2 == 1, features >= 2, Capacity.Buffers.KEPT));
            }
        }
        return ports;
    }

    @Test
    void theHeapOfTheComposeFileServesAllClientsAndThatOfTheClusterScriptMost() {
        Capacity compose = Capacity.of(DEFAULTS, Capacity.Port.DEFAULT, new Resources(410 * MIB, 20_000));
        assertThat(List.of(compose.connections(), compose.watches(), compose.waiters())).containsExactly(12_000, 6000, 2000);
        assertThat(Capacity.of(DEFAULTS, Capacity.Port.DEFAULT, CLUSTER_SCRIPT).watches()).isBetween(3000, 4000);
    }

    /** An instance has one stream and one more connection. The clients do not spread exactly evenly. */
    @ParameterizedTest
    @ValueSource(longs = {793, 820})
    void twoNodesWithTheChartsHeapAndTlsHaveRoomForTenThousandInstances(long mebibytes) {
        Capacity.Port port = new Capacity.Port(Capacity.Port.DEFAULT.maxConnections(), true, false);
        Resources resources = new Resources(mebibytes * MIB, 20_000);
        Capacity node = Capacity.of(DEFAULTS, port, resources);

        assertThat(Math.min(node.watches(), node.connections() / 2)).isGreaterThanOrEqualTo(10_000 / 2 * 11 / 10);
        assertThat(worstBytes(DEFAULTS, port, resources)).isLessThan(mebibytes * MIB * 9 / 10);
    }

    @ParameterizedTest
    @ValueSource(longs = {241, 410, 820})
    void http2LowersNoLimitOnClients(long mebibytes) {
        Resources resources = new Resources(mebibytes * MIB, 20_000);
        Capacity with = Capacity.of(DEFAULTS, new Capacity.Port(10_000, true, true), resources);

        assertThat(with).usingRecursiveComparison().comparingOnlyFields("connections", "watches", "waiters", "activeRequests", "slowClientBytes")
                .isEqualTo(Capacity.of(DEFAULTS, new Capacity.Port(10_000, true, false), resources));
        assertThat(with.http2Streams()).isGreaterThanOrEqualTo(140);
    }

    @Test
    void waitingRequestsThatKeepTheirBuffersAreChargedForThem() {
        Capacity kept = Capacity.of(DEFAULTS, new Capacity.Port(10_000, false, false, Capacity.Buffers.KEPT), CLUSTER_SCRIPT);

        assertThat((kept.watches() + kept.waiters()) * (114L << 10)).isLessThan(Capacity.longLivedBytes(CLUSTER_SCRIPT));
    }

    @ParameterizedTest
    @ValueSource(longs = {210, 241, 410, 820, 3277, 65_536})
    void allBudgetsTogetherFitTheHeap(long mebibytes) {
        assertFits(DEFAULTS, mebibytes);
        assertFits(WITH_ETCD, mebibytes);
    }

    private static void assertFits(KvProperties settings, long mebibytes) {
        Resources resources = new Resources(mebibytes * MIB, 1 << 20);
        for (Capacity.Port port : ports()) {
            assertThat(worstBytes(settings, port, resources)).as("%s", port).isLessThanOrEqualTo(mebibytes * MIB);
        }
    }

    private static long worstBytes(KvProperties settings, Capacity.Port port, Resources resources) {
        Capacity capacity = Capacity.of(settings, port, resources);
        return Capacity.BASE_BYTES
                + EtcdCapacity.of(settings.etcd(), port, resources).heapBytes()
                + capacity.connections() * port.connectionBytes()
                + (capacity.watches() + capacity.waiters()) * port.waitingBytes()
                + capacity.activeRequests() * port.activeBytes()
                + capacity.bodyBytes() * Capacity.BODY_COPIES
                + (capacity.resultBytes() + capacity.responseBytes()) * Capacity.RESULT_COPIES
                + capacity.watchBufferBytes()
                + capacity.slowClientBytes()
                + capacity.http2Streams() * Capacity.STREAM_BYTES
                + (long) capacity.leases() * Capacity.LEASE_BYTES
                + capacity.logBytes() * 3 / 2;
    }

    /** The serial collector reports 793 MiB for the chart's heap. */
    @ParameterizedTest
    @ValueSource(longs = {793, 820, 3277, 65_536})
    void fromTheChartsHeapOnEveryLeaseThatTheStoreAllowsFitsBesideTheOtherBudgets(long mebibytes) {
        Resources resources = new Resources(mebibytes * MIB, 20_000);
        Capacity.Port port = new Capacity.Port(10_000, true, false);

        assertThat((long) Capacity.of(WITH_ETCD, port, resources).leases()).isEqualTo(ApplyLimits.MAX_LEASES);
        assertThat(worstBytes(DEFAULTS, port, resources)).isLessThan(mebibytes * MIB * 9 / 10);
    }

    @ParameterizedTest
    @ValueSource(longs = {512, 1024, 4096, 20_000, 1 << 20})
    void allDescriptorsFitTheLimitAndWaitingRequestsLeaveConnectionsFree(long openFiles) {
        for (long heap : List.of(48 * MIB, 241 * MIB, 4096 * MIB)) {
            for (Capacity.Port port : ports()) {
                Capacity capacity = Capacity.of(DEFAULTS, port, new Resources(heap, openFiles));
                FileShares files = capacity.files();
                assertThat((long) FileShares.OTHER_FILES + files.state() + files.log() + files.peers() + files.management()
                                + capacity.connections())
                        .isLessThanOrEqualTo(openFiles);
                assertThat(capacity.watches() + capacity.waiters()).as("%s", capacity).isLessThanOrEqualTo(capacity.connections() * 4 / 5 + 1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1024, 20_000, 1 << 20})
    void theEtcdPortTakesItsHeapAndDescriptorsFromTheHttpPort(long openFiles) {
        for (long heap : List.of(128 * MIB, 241 * MIB, 4096 * MIB)) {
            for (Capacity.Port port : ports()) {
                Resources resources = new Resources(heap, openFiles);
                Capacity http = Capacity.of(WITH_ETCD, port, resources);
                EtcdCapacity etcd = EtcdCapacity.of(WITH_ETCD.etcd(), port, resources);

                assertThat(http.connections() + etcd.connections()).isLessThanOrEqualTo(http.files().clients());
                assertThat(http.connections() * port.connectionBytes() + (http.watches() + http.waiters()) * port.waitingBytes()
                                + etcd.heapBytes())
                        .isLessThanOrEqualTo(Capacity.longLivedBytes(resources));
                // kube-apiserver opens about 150 connections without any custom resource.
                assertThat(etcd.connections()).isGreaterThanOrEqualTo(heap < 241 * MIB || openFiles == 1024 ? 200 : 600);
            }
        }
    }

    @Test
    void theReportNamesEachLoweredLimitAndTheRemedy() {
        assertThat(new CapacityReport(DEFAULTS, Capacity.Port.DEFAULT, new Resources(4096 * MIB, 1024)).lowered().orElseThrow())
                .contains("server.tomcat.max-connections from 12000 to 480", "kv.watch.max-streams from 6000 to 320",
                        "kv.lock.max-waiting from 2000 to 64", "ulimit -n")
                .doesNotContain("heap");
        assertThat(new CapacityReport(DEFAULTS, Capacity.Port.DEFAULT, CLUSTER_SCRIPT).lowered().orElseThrow())
                .contains("kv.watch.max-buffered-size from 64 MiB to ", "kv.raft.max-uncommitted-size from 64 MiB to ", "larger heap")
                .contains("kv.watch.max-streams from 6000 to ")
                .doesNotContain("ulimit");
        assertThat(new CapacityReport(DEFAULTS, Capacity.Port.DEFAULT, new Resources(4096 * MIB, 20_000)).lowered()).isEmpty();
    }
}
