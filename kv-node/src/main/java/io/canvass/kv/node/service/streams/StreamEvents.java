package io.canvass.kv.node.service.streams;

import java.io.IOException;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.StoredValue;

/** Where a stream's events go. A method may block until the client has read earlier events. */
public interface StreamEvents {
    /** Why a node ends a stream that the client can resume elsewhere. */
    enum Goodbye {
        SHUTDOWN,
        DAMAGED,
        REMOVED,
        OUT_OF_SERVICE,
        /** The caller has lost its right. */
        REVOKED,
        LEADER_LOST
    }

    /**
     * Everything up to this revision has been sent.
     *
     * @param behind whether a stream of several watches has not caught up since its start
     */
    void progress(long revision, boolean behind) throws IOException;

    /** The last event. */
    void goodbye(Goodbye reason) throws IOException;

    /** Sends the events so far. */
    void flush() throws IOException;

    /** The events of a stream of keys. */
    interface OfKeys extends StreamEvents {
        /** A key that existed when the stream began. */
        void item(StoredValue entry) throws IOException;

        /** All existing keys have been sent, as of this revision. */
        void synced(long revision) throws IOException;

        void change(KvQueries.RevisionChanges revision) throws IOException;

        /** The last event, if the next revision has been compacted. */
        void compacted(long compactRevision) throws IOException;
    }

    /** The events that tell a client that one of its tickets may have reached the front of its queue. */
    interface OfTurns extends StreamEvents {
        void turn() throws IOException;
    }

    /** The events of a stream of one lock or election. */
    interface OfQueue extends StreamEvents {
        void state(KvQueries.LockQueue queue) throws IOException;
    }
}
