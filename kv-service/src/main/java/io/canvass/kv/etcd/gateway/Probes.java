package io.canvass.kv.etcd.gateway;

import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.etcd.call.Shedding;
import io.canvass.kv.etcd.cluster.NodeChecks;
import io.canvass.kv.etcd.cluster.NodeReports;
import io.canvass.kv.node.health.EtcdMetrics;
import io.canvass.kv.node.service.ReadBarrier;
import org.springframework.stereotype.Component;

/** The paths that need no credentials. Thread-safe, and never blocks. */
@Component
final class Probes {
    static final Set<String> PATHS = Set.of("/version", "/health", "/livez", "/readyz", "/metrics");

    private final NodeChecks checks;
    private final ReadBarrier reads;
    private final Shedding shedding;
    private final EtcdMetrics metrics;

    record Answer(int status, String type, String text) {
        static Answer plain(int status, String line) {
            return new Answer(status, "text/plain; charset=utf-8", line + "\n");
        }
    }

    Probes(NodeChecks checks, ReadBarrier reads, Shedding shedding, EtcdMetrics metrics) {
        this.checks = checks;
        this.reads = reads;
        this.shedding = shedding;
        this.metrics = metrics;
    }

    /** @param path one of {@link #PATHS} */
    CompletableFuture<Answer> answer(String path, String query) {
        return switch (path) {
            case "/version" -> now(json(200, "{\"etcdserver\":\"%1$s\",\"etcdcluster\":\"%1$s\"}".formatted(NodeReports.VERSION)));
            case "/livez" -> now(checks.isLive() ? Answer.plain(200, "ok") : Answer.plain(503, "not live"));
            case "/readyz" -> now(checks.isReady() ? Answer.plain(200, "ok") : Answer.plain(503, "not ready"));
            case "/metrics" -> metrics.scrape().handle((text, failure) -> failure == null
                    ? new Answer(200, "text/plain; version=0.0.4; charset=utf-8", text)
                    : Answer.plain(503, "The metrics could not be read."));
            default -> health(query);
        };
    }

    private CompletableFuture<Answer> health(String query) {
        // Liveness probes ask this way, so that a node without a quorum is not restarted.
        if (("&" + query + "&").contains("&serializable=true&")) {
            return now(checks.isLive() ? healthy() : unhealthy("NOT LIVE"));
        }
        if (reads.view().leaderId().isEmpty()) {
            return now(unhealthy("RAFT NO LEADER"));
        }
        if (shedding.isOn()) {
            return now(unhealthy("NOT SERVING"));
        }
        return reads.begin().handle((_, failure) -> failure == null ? healthy() : unhealthy("RANGE ERROR"));
    }

    private static Answer healthy() {
        return json(200, "{\"health\":\"true\",\"reason\":\"\"}");
    }

    private static Answer unhealthy(String reason) {
        return json(503, "{\"health\":\"false\",\"reason\":\"" + reason + "\"}");
    }

    private static Answer json(int status, String text) {
        return new Answer(status, "application/json", text);
    }

    static CompletableFuture<Answer> now(Answer answer) {
        return CompletableFuture.completedFuture(answer);
    }
}
