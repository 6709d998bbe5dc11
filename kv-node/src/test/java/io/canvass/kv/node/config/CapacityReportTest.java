package io.canvass.kv.node.config;

import java.util.Map;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

class CapacityReportTest {
    @ParameterizedTest
    @CsvSource({
        "kv.watch.max-streams,          4096, 100000, 10000, raise kv.watch.max-streams",
        "kv.watch.max-streams,           241, 100000, 10000, give the node a larger heap",
        "kv.watch.max-streams,           241,   1024, 10000, raise the limit on open files",
        "kv.watch.max-streams,           241,   1024,   100, raise server.tomcat.max-connections",
        "kv.lock.max-waiting,            241, 100000, 10000, give the node a larger heap",
        "capacity.waiters,              4096, 100000, 10000, raise kv.lock.max-waiting",
        "server.tomcat.max-connections,  241, 100000,    -1, give the node a larger heap",
        "server.tomcat.max-connections, 4096,   1024, 10000, raise the limit on open files",
        "capacity.active_requests,       241, 100000, 10000, give the node a larger heap",
        "capacity.active_requests,       241, 100000,    50, raise server.tomcat.max-connections",
        "capacity.body_bytes,           4096, 100000, 10000, give the node a larger heap",
        "capacity.log_bytes,             241, 100000, 10000, give the node a larger heap",
        "capacity.log_bytes,            4096, 100000, 10000, raise kv.raft.max-uncommitted-size",
        "kv.forward.max-in-flight-size,  241, 100000, 10000, give the node a larger heap",
        "capacity.scans,                 241, 100000, 10000, give the node more processors"})
    void aRefusalAdvisesWhatRaisesTheLimit(String limit, long heapMebibytes, long files, int connections, String advice) {
        assertThat(report(Map.of(), heapMebibytes, files, connections).remedy(limit)).contains("For a higher limit, " + advice);
    }

    @ParameterizedTest
    @CsvSource({
        "kv.etcd.max-connections,  241, 100000, give the node a larger heap",
        "kv.etcd.max-connections, 4096,   1024, raise the limit on open files",
        "kv.etcd.max-connections, 8192, 100000, raise kv.etcd.max-connections",
        "capacity.etcd_calls,      241, 100000, give the node a larger heap",
        "capacity.etcd_calls,     8192, 100000, raise kv.etcd.max-connections"})
    void soDoesTheLogOfTheEtcdPort(String limit, long heapMebibytes, long files, String advice) {
        assertThat(report(Map.of("kv.etcd.port", "2379"), heapMebibytes, files, 10_000).remedy(limit)).contains(advice);
    }

    private static CapacityReport report(Map<String, String> settings, long heapMebibytes, long files, int connections) {
        return new CapacityReport(
                new Binder(new MapConfigurationPropertySource(settings)).bindOrCreate(KvProperties.PREFIX, KvProperties.class),
                new Capacity.Port(connections, false, false), new Resources(heapMebibytes << 20, files));
    }
}
