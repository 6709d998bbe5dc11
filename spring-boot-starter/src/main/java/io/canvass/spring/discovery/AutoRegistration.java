package io.canvass.spring.discovery;

import java.net.URI;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/** Registers this application after its web server has started, and deregisters it before the server stops. Its status follows readiness. */
final class AutoRegistration implements AutoServiceRegistration, SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    private static final Log LOG = LogFactory.getLog(AutoRegistration.class);
    /** The web server's graceful shutdown has the phase 1024 below the default. */
    private static final int PHASE = DEFAULT_PHASE - 512;

    private final CanvassServiceRegistry registry;
    private final OwnRegistration instance;
    private final DiscoveryProperties properties;
    private final ApplicationEventPublisher events;
    private volatile String status = InstanceRecord.OUT_OF_SERVICE;
    private volatile boolean running;

    AutoRegistration(CanvassServiceRegistry registry, OwnRegistration instance, DiscoveryProperties properties, ApplicationEventPublisher events) {
        this.registry = registry;
        this.instance = instance;
        this.properties = properties;
        this.events = events;
    }

    @Override
    public void start() {
        if (instance.getPort() <= 0) {
            LOG.info("This application is not registered in Canvass, because it has no web server and no canvass.discovery.port");
            return;
        }
        URI uri;
        try {
            uri = instance.getUri();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ". Check canvass.discovery.host.", e);
        }
        events.publishEvent(new InstancePreRegisteredEvent(this, instance));
        registry.register(instance, status);
        running = true;
        LOG.info("This application is an instance of the service " + instance.getServiceId() + " at " + uri);
        events.publishEvent(new InstanceRegisteredEvent<>(this, properties));
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        status = event.getState() == ReadinessState.ACCEPTING_TRAFFIC ? InstanceRecord.UP : InstanceRecord.OUT_OF_SERVICE;
        if (running) {
            registry.setStatus(instance, status);
        }
    }

    @Override
    public void stop() {
        running = false;
        registry.deregister(instance);
        try {
            // Other instances learn of the change a moment later, and may still send requests.
            Thread.sleep(properties.shutdownDelay().toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
