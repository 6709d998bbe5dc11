package io.canvass.kv.node;

import java.util.function.IntSupplier;

import io.canvass.kv.replica.AgreedVersion;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.runtime.RaftListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lowest protocol version that this node accepts from a peer. It follows the configuration as soon as that is
 * appended, and so rises before any command that the configuration admits. Thread-safe.
 */
final class RequiredVersion implements RaftListener, IntSupplier {
    private static final Logger LOG = LoggerFactory.getLogger(RequiredVersion.class);

    private final int ownVersion;
    private final IntSupplier versionInUse;
    private volatile int configured;

    /** @param versionInUse the version that the state needs; a restored cluster has recorded no other yet */
    RequiredVersion(int ownVersion, IntSupplier versionInUse) {
        this.ownVersion = ownVersion;
        this.versionInUse = versionInUse;
    }

    @Override
    public void membersChanged(Configuration configuration) {
        configured = AgreedVersion.requiredOfPeers(configuration);
        if (getAsInt() > ownVersion) {
            LOG.warn("This node supports protocol versions up to {}, but its cluster has agreed on version {},"
                    + " so the other members refuse it. Upgrade this node, or remove its kv.raft.protocol-version",
                    ownVersion, getAsInt());
        }
    }

    @Override
    public int getAsInt() {
        return Math.max(configured, versionInUse.getAsInt());
    }
}
