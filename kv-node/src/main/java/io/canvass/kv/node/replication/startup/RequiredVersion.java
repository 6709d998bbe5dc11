package io.canvass.kv.node.replication.startup;

import java.util.function.IntSupplier;

import io.canvass.kv.node.replication.AgreedVersion;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.runtime.RaftListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lowest protocol version that this node accepts from a peer. Thread-safe. */
final class RequiredVersion implements RaftListener {
    private static final Logger LOG = LoggerFactory.getLogger(RequiredVersion.class);

    private final int ownVersion;
    private final IntSupplier versionInUse;
    private volatile int appended;
    private volatile int committed;

    /** @param versionInUse the version that the state needs, which is at least the floor */
    RequiredVersion(int ownVersion, IntSupplier versionInUse) {
        this.ownVersion = ownVersion;
        this.versionInUse = versionInUse;
    }

    @Override
    public void membersChanged(Configuration configuration) {
        appended = AgreedVersion.of(configuration);
        if (toSend() > ownVersion) {
            LOG.warn("This node supports protocol versions up to {}, but its cluster has agreed on version {},"
                    + " so the other members refuse it. Upgrade this node, or remove its kv.raft.protocol-version",
                    ownVersion, toSend());
        }
    }

    @Override
    public void membersCommitted(Configuration configuration) {
        committed = AgreedVersion.of(configuration);
    }

    /** Rises as soon as a configuration is appended, and so before any command that it admits. */
    int toSend() {
        return Math.max(appended, versionInUse.getAsInt());
    }

    /** Rises only with the commit. Until then, an older peer may become the leader and truncate the configuration. */
    int toReceive() {
        return Math.max(committed, versionInUse.getAsInt());
    }
}
