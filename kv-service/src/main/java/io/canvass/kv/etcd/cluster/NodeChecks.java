package io.canvass.kv.etcd.cluster;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.stereotype.Component;

/** The verdicts of the HTTP port's {@code /livez} and {@code /readyz}, from the same sources. Thread-safe, and never blocks. */
@Component
public final class NodeChecks {
    private final ApplicationAvailability application;
    private final HealthIndicator loop;
    private final HealthIndicator ready;

    NodeChecks(
            ApplicationAvailability application,
            @Qualifier("raftLoopHealthIndicator") HealthIndicator loop,
            @Qualifier("raftReadyHealthIndicator") HealthIndicator ready) {
        this.application = application;
        this.loop = loop;
        this.ready = ready;
    }

    public boolean isLive() {
        return isUp(loop) && application.getLivenessState() == LivenessState.CORRECT;
    }

    public boolean isReady() {
        return isUp(ready) && application.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
    }

    private static boolean isUp(HealthIndicator indicator) {
        Health health = indicator.health();
        return health != null && health.getStatus().equals(Status.UP);
    }
}
