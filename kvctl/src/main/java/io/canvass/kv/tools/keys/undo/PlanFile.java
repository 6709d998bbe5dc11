package io.canvass.kv.tools.keys.undo;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

import io.canvass.kv.store.ScratchFile;
import io.canvass.raft.core.Bytes;

/** Keeps the previewed changes on disk, so that exactly these are written, even if their history is compacted meanwhile. */
final class PlanFile implements Closeable {
    private final ScratchFile file;
    private final DataOutputStream out;
    private long size;

    PlanFile(Path directory) throws IOException {
        file = ScratchFile.in(directory, "kvctl-undo");
        out = new DataOutputStream(new BufferedOutputStream(file));
    }

    long size() {
        return size;
    }

    void add(Change change) throws IOException {
        out.writeUTF(change.action().name());
        for (Bytes bytes : List.of(change.key(), change.value())) {
            out.writeInt(bytes.size());
            out.write(bytes.array());
        }
        out.writeLong(change.expectedRevision());
        size++;
    }

    /** Call it once, after the last {@link #add}. */
    void forEach(Consumer<Change> action) throws IOException {
        out.flush();
        // A damaged file must stop the undo before its first change.
        file.content().transferTo(OutputStream.nullOutputStream());
        DataInputStream in = new DataInputStream(new BufferedInputStream(file.content()));
        for (long i = 0; i < size; i++) {
            action.accept(new Change(Change.Action.valueOf(in.readUTF()), bytes(in), bytes(in), in.readLong()));
        }
    }

    private static Bytes bytes(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return Bytes.wrap(bytes);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
