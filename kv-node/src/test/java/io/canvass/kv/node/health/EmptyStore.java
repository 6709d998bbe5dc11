package io.canvass.kv.node.health;

import java.util.Optional;

import io.canvass.kv.store.KvReader;
import io.canvass.raft.core.Bytes;

/** An empty store at revision 1044, compacted up to 900. */
final class EmptyStore implements KvReader {
    static final long REVISION = 1044;
    static final long COMPACT_REVISION = 900;

    @Override
    public Lookup get(Bytes key) {
        return new Lookup(REVISION, Optional.empty());
    }

    @Override
    public long revision() {
        return REVISION;
    }

    @Override
    public long compactRevision() {
        return COMPACT_REVISION;
    }
}
