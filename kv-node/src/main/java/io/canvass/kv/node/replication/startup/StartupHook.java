package io.canvass.kv.node.replication.startup;

import java.util.Map;

import io.canvass.raft.storage.Formation;

/** Lets other packages take part in opening the replica. Called on the startup thread. A hook must not depend on the replica. */
public interface StartupHook {
    /**
     * Called before the log and the state store are opened.
     *
     * @param peers the {@code host:port} of each other node in the settings
     */
    void beforeOpen(Formation formation, Map<String, String> peers);
}
