package io.canvass.kv.node.health;

import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.raft.runtime.RaftStatus;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationEventPublisher;

/**
 * The liveness indicator. A stuck consensus loop or disk write can recover, and liveness then recovers too. A halted replica
 * cannot recover, so {@link LivenessState#BROKEN} is published once. A replica with damaged data stays live, because a
 * restart would not help.
 *
 * <p>A starting node is also live. By default, Spring Boot reports it as broken until startup completes.
 */
final class LoopHealth implements HealthIndicator, SmartInitializingSingleton {
    private final NodeHealth node;
    private final ApplicationEventPublisher publisher;
    private final AtomicBoolean published = new AtomicBoolean();

    LoopHealth(NodeHealth node, ApplicationEventPublisher publisher) {
        this.node = node;
        this.publisher = publisher;
    }

    @Override
    public void afterSingletonsInstantiated() {
        AvailabilityChangeEvent.publish(publisher, this, LivenessState.CORRECT);
    }

    @Override
    public Health health() {
        RaftStatus status = node.nodeStatus().status();
        boolean halted = status.halted().isPresent() && !status.damaged();
        if (halted && published.compareAndSet(false, true)) {
            AvailabilityChangeEvent.publish(publisher, this, LivenessState.BROKEN);
        }
        return node.liveness();
    }
}
