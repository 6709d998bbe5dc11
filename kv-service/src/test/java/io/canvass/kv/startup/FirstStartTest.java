package io.canvass.kv.startup;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.replication.startup.Bootstrapper;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Probes a new node from inside its own start, so that the result does not depend on the speed of the start. */
@Tag("gate")
@Timeout(120)
class FirstStartTest {
    private final int port = Ports.next();
    private final List<String> answers = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void aNewNodeStaysAliveFromItsSearchForPeersUntilItHasStarted() {
        try (ConfigurableApplicationContext _ = start(() -> probe("beans created"))) {
            probe("started");
        }
        assertThat(answers).containsExactly("searching: 200", "beans created: 200", "port taken over: 200", "started: 200");
    }

    @Test
    void aFailedStartFreesThePort() {
        assertThatThrownBy(() -> start(() -> {
            throw new IllegalStateException("Injected fault");
        })).hasMessage("Injected fault");
        probe("failed");
        assertThat(answers).containsExactly("searching: 200", "failed: ConnectException");
    }

    private ConfigurableApplicationContext start(SmartInitializingSingleton afterBeans) {
        SpringApplication application = new SpringApplication(CanvassApplication.class);
        application.addInitializers((GenericApplicationContext context) -> {
            context.registerBean(SmartInitializingSingleton.class, () -> afterBeans);
            context.registerBean(Bootstrapper.class, () -> findsPeersAtOnce(context.getBean(ClusterPlan.class)), bean -> bean.setPrimary(true));
        });
        application.addListeners((ApplicationListener<ApplicationEvent>) event -> {
            if (event instanceof WebServerInitializedEvent) {
                probe("port taken over");
            }
        });
        return application.run(
                "--server.port=" + port, "--kv.data-dir=" + folder, "--kv.node.id=a", "--kv.shutdown.lame-duck=0s",
                "--kv.cluster.voters=a@127.0.0.1:" + Ports.next() + ",b@127.0.0.1:" + Ports.next());
    }

    private Bootstrapper findsPeersAtOnce(ClusterPlan plan) {
        return () -> {
            probe("searching");
            return Formation.founding(plan.nodeId(), plan.clusterId(), false, plan.bootstrap());
        };
    }

    private void probe(String moment) {
        try {
            HttpURLConnection request = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + "/livez").toURL().openConnection();
            request.setRequestProperty("Connection", "close");
            answers.add(moment + ": " + request.getResponseCode());
            request.disconnect();
        } catch (IOException e) {
            answers.add(moment + ": " + e.getClass().getSimpleName());
        }
    }
}
