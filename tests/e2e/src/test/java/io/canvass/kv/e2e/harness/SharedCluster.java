package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestWatcher;
import tools.jackson.databind.JsonNode;

import static org.awaitility.Awaitility.await;

/**
 * Passes one cluster of three nodes to the constructors of all test classes in {@link SharedClusterIT}. Before each test, its
 * nodes run and its store is empty. Revisions, epochs and logs continue.
 */
public class SharedCluster implements ParameterResolver, TestWatcher {
    /** A node that misses more entries than this may need a snapshot. */
    public static final int KEPT_ENTRIES = 50;
    /** Long enough to prevent unplanned elections on a busy machine. */
    public static final int ELECTION_TIMEOUT_SECONDS = 5;

    public static final String ELECTION_TIMEOUT = "--kv.raft.election-timeout=" + ELECTION_TIMEOUT_SECONDS + "s";

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == LocalCluster.class;
    }

    @Override
    public LocalCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        LocalCluster cluster = running(context).cluster();
        cluster.nodes().forEach(node -> {
            if (node.isRunning()) {
                node.resume();
            } else {
                node.start();
            }
        });
        cluster.nodes().forEach(LocalNode::awaitReady);
        empty(cluster.awaitLeader());
        return cluster;
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        running(context).cluster().printLogs();
    }

    private Running running(ExtensionContext context) {
        return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).computeIfAbsent(getClass(), _ -> start(), Running.class);
    }

    LocalCluster define() {
        return LocalCluster.of(3, ELECTION_TIMEOUT, LocalCluster.RARE_HEARTBEATS,
                "--kv.raft.log.compact-entries=200", "--kv.raft.log.keep-entries=" + KEPT_ENTRIES);
    }

    private Running start() {
        LocalCluster cluster = define().withEtcdPorts();
        try {
            cluster.create();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Running(cluster);
    }

    /** Writes nothing to a new cluster, whose first revisions the guide shows. */
    public static void empty(LocalNode node) {
        node.revokeLeases();
        await("an empty store").atMost(LocalNode.START_LIMIT).pollDelay(Duration.ZERO).until(() -> {
            Http.Reply listed = node.http().get(node.url() + "/v1/kv?prefix=&limit=1");
            if (!listed.isSuccess()) {
                return false;
            }
            JsonNode keys = listed.json().required("items");
            if (!keys.isEmpty()) {
                node.http().delete(node.url() + "/v1/kv?all=true&partial=true");
            }
            return keys.isEmpty();
        });
    }

    /** The cluster of {@link DefaultLogClusterIT}. */
    public static final class WithDefaultLog extends SharedCluster {
        @Override
        LocalCluster define() {
            return LocalCluster.of(3, ELECTION_TIMEOUT);
        }
    }

    /** JUnit closes this after the last test. */
    private record Running(LocalCluster cluster) implements AutoCloseable {
        @Override
        public void close() {
            cluster.discard();
        }
    }
}
