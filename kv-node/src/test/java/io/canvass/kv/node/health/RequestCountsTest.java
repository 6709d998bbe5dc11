package io.canvass.kv.node.health;

import java.time.Duration;

import io.canvass.proto.kv.v1.StatusReport;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Which requests the status report counts. */
class RequestCountsTest {
    private final MeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private void record(long millis, String meter, String... tags) {
        Timer.builder(meter).tags(tags).serviceLevelObjectives(Duration.ofMillis(1), Duration.ofMillis(10)).register(registry)
                .record(Duration.ofMillis(millis));
    }

    @Test
    void bothPortsCountButPollsDoNotAndStreamsAreNotTimed() {
        record(1, "http.server.requests", "uri", "/v1/kv/{key}", "status", "404");
        record(5, "http.server.requests", "uri", "/v1/txn", "status", "503");
        record(9000, "http.server.requests", "uri", "/v1/watch", "status", "200");
        record(7, "http.server.requests", "uri", "/v1/cluster/elections", "status", "200");
        record(20, "kv.etcd.requests", "method", "etcdserverpb.KV/Put", "code", "OK");
        record(9000, "kv.etcd.requests", "method", "etcdserverpb.Lease/LeaseKeepAlive", "code", "UNAVAILABLE");

        StatusReport.Requests counts = new RequestCounts(registry).now();

        assertThat(counts.getTotal()).isEqualTo(5);
        assertThat(counts.getFailed()).isEqualTo(2);
        assertThat(counts.getTimed()).isEqualTo(3);
        assertThat(counts.getSumMillis()).isBetween(25.9, 26.1);
        assertThat(counts.getBucketsList()).map(bucket -> bucket.getMaxMillis() + ": " + bucket.getCount()).containsExactly("1.0: 1", "10.0: 2");
    }
}
