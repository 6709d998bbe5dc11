package io.canvass.kv.tools.keys.undo;

import java.util.Optional;
import java.util.function.UnaryOperator;

import io.canvass.client.InternalCalls.Message;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterClient.Answer;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;

/** Finds the keys that were written or deleted after a revision. Methods throw a {@link ToolException}. */
final class LaterChanges {
    private final Session session;
    private final KeySpan span;
    private final long revision;
    private final long currentRevision;
    private final Entries then;

    LaterChanges(Session session, KeySpan span, long revision, long currentRevision) {
        this.session = session;
        this.span = span;
        this.revision = revision;
        this.currentRevision = currentRevision;
        then = new Entries(RangePages.at(session, span, revision));
    }

    /** Call it in the order of the keys. */
    boolean include(Difference difference) {
        Optional<StoredValue> state = then.take(difference.key());
        return difference.changedSince(state) || (state.isEmpty() && revision < currentRevision && mayHaveExistedBetween(difference.key()));
    }

    private boolean mayHaveExistedBetween(Bytes key) {
        if (key.size() > RangePages.MAX_URL_KEY_BYTES) {
            return true;
        }
        Answer answer = session.send(
                Message.get("/v1/kv64/" + ApiJson.base64url(key.array()) + "?history=true&limit=1&consistency=local&min-revision=" + currentRevision),
                UnaryOperator.identity());
        return !answer.json().path("type").asString("").endsWith("key-not-found")
                && ClusterClient.requireSuccess(answer).object().at("/items/0/revision").asLong(Long.MAX_VALUE) > revision;
    }

    /** Call it last. It fails if a compaction may have hidden a deletion. */
    void requireIntactHistory() {
        var _ = RangePages.at(session, span, revision);
    }
}
