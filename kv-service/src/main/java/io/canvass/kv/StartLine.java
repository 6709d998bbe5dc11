package io.canvass.kv;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;

import io.canvass.kv.etcd.call.EtcdPort;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.MemoryPlan;
import io.canvass.kv.node.config.WebSettings;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.support.tasks.Systemd;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Logs a summary after a successful start. */
@Component
class StartLine {
    private static final Logger LOG = LoggerFactory.getLogger(StartLine.class);
    private static final int MIB_SHIFT = 20;
    private final ClusterPlan plan;
    private final KvProperties properties;
    private final RaftAccess raft;
    private final Environment environment;
    private final MemoryPlan memory;
    private final ObjectProvider<EtcdPort> etcd;

    StartLine(
            ClusterPlan plan,
            KvProperties properties,
            RaftAccess raft,
            Environment environment,
            MemoryPlan memory,
            ObjectProvider<EtcdPort> etcd) {
        this.etcd = etcd;
        this.plan = plan;
        this.properties = properties;
        this.raft = raft;
        this.environment = environment;
        this.memory = memory;
    }

    @EventListener(ApplicationReadyEvent.class)
    void ready() {
        LOG.info(
                "{} is up: cluster {}, HTTP on port {}{}, peers on {}:{}, data in {}",
                plan.nodeId(),
                raft.status().clusterId(),
                environment.getProperty("local.server.port", "none"),
                etcd.stream().map(port -> ", etcd API on port " + port.port()).findAny().orElse(""),
                plan.bindHost(),
                plan.bindPort(),
                Path.of(properties.dataDir()).toAbsolutePath().normalize());
        LOG.info(
                "Memory: heap up to {} MiB, state cache {} MiB, write buffers {} MiB",
                Runtime.getRuntime().maxMemory() >> MIB_SHIFT,
                memory.cacheBytes() >> MIB_SHIFT,
                memory.writeBufferBytes() >> MIB_SHIFT);
        new WebSettings(environment).warnings(plan.url()).forEach(LOG::warn);
        Systemd.reportStarted();
        if (!hasAotCache()) {
            LOG.info("This node runs without an AOT cache, so it starts and warms up more slowly."
                    + " The archive and the image have one; see docs/operate/performance.md");
        }
    }

    /** The JVM reports class sharing only if it has accepted the AOT cache. */
    private static boolean hasAotCache() {
        return System.getProperty("java.vm.info", "").contains("sharing")
                && ManagementFactory.getRuntimeMXBean().getInputArguments().stream().anyMatch(flag -> flag.startsWith("-XX:AOTCache="));
    }
}
