package io.canvass.example;

import io.canvass.spring.lock.Leadership;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Shows a service registry and leader election. The starter registers each instance, and the leader reports their addresses. */
@Component
class Instances {
    private static final Log LOG = LogFactory.getLog(Instances.class);

    private final DiscoveryClient discovery;
    private final Leadership leadership;

    Instances(DiscoveryClient discovery, Leadership leadership) {
        this.discovery = discovery;
        this.leadership = leadership;
    }

    @Scheduled(fixedDelay = 5000)
    void report() {
        if (leadership.isLeader()) {
            LOG.info("Running instances: " + discovery.getInstances("shop").stream().map(ServiceInstance::getUri).toList());
        }
    }
}
