package io.canvass.example;

import java.time.Duration;
import java.util.UUID;

import io.canvass.client.CanvassClient;
import io.canvass.client.WriteOption;
import io.canvass.spring.lock.Leadership;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Shows a service registry and leader election. Each running instance has a key, and the leader reports their number. */
@Component
class Instances {
    private static final Log LOG = LogFactory.getLog(Instances.class);

    private final String key = "instances/" + UUID.randomUUID();
    private final CanvassClient client;
    private final Leadership leadership;

    Instances(CanvassClient client, Leadership leadership) {
        this.client = client;
        this.leadership = leadership;
    }

    @Scheduled(fixedDelay = 3000)
    void register() {
        client.put(key, Long.toString(ProcessHandle.current().pid()), WriteOption.ttl(Duration.ofSeconds(10)));
    }

    @Scheduled(fixedDelay = 5000)
    void report() {
        if (leadership.isLeader()) {
            LOG.info("Running instances: " + client.list("instances/").count());
        }
    }
}
