package io.canvass.kv.store;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

import io.canvass.kv.store.CopyReader.Visitor;

/**
 * Sorts rows by revision in a fixed amount of memory. Rows of one revision keep their order. Each time the memory is
 * full, its rows go to a file as a sorted <em>run</em>. A read then divides the memory among the runs, and merges them.
 * So each byte is written once, and a temporary RocksDB would write it several times. Not thread-safe.
 *
 * <p>A run has the heads of its rows before their bodies, so that a read of the heads alone is short.
 */
final class RevisionOrder implements AutoCloseable {
    /** What a row takes in the file besides its body. */
    static final int HEAD_BYTES = Long.BYTES + 2 * Integer.BYTES;

    /** Limits the heap that the heads of small rows take. */
    private static final int MAX_RUN_ROWS = 1 << 17;
    private static final int WRITE_BYTES = 256 << 10;
    /** The part of a run's memory that buffers its heads. */
    private static final int HEAD_SHARE = 8;

    private final ScratchFile file;
    private final DataOutputStream out;
    private final Arena arena = Arena.ofConfined();
    private final ByteBuffer memory;
    private final List<Held> held = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();

    /** @param size is for the caller */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Row(long revision, int size, byte[] body) {}

    enum Parts { HEADS, ALL }

    private record Held(long revision, int size, int offset, int length) {}

    private record Run(long start, int rows, long end) {}

    /**
     * @param path a new file, which the caller deletes afterwards
     * @param memoryBytes native memory, at least as much as the largest body
     */
    RevisionOrder(Path path, int memoryBytes) throws IOException {
        file = ScratchFile.at(path);
        out = new DataOutputStream(new BufferedOutputStream(file, WRITE_BYTES));
        memory = arena.allocate(memoryBytes).asByteBuffer();
    }

    /** All calls come before the first read. */
    void add(Row row) throws IOException {
        if (row.body().length > memory.remaining() || held.size() == MAX_RUN_ROWS) {
            writeRun();
        }
        held.add(new Held(row.revision(), row.size(), memory.position(), row.body().length));
        memory.put(row.body());
    }

    /** The size of the file so far. Rows that all fit into the memory need none. */
    long fileBytes() {
        return runs.isEmpty() ? 0 : runs.getLast().end();
    }

    private void writeRun() throws IOException {
        held.sort(Comparator.comparingLong(Held::revision));
        for (Held row : held) {
            out.writeLong(row.revision());
            out.writeInt(row.size());
            out.writeInt(row.length());
        }
        for (Held row : held) {
            out.write(body(row));
        }
        out.flush();
        runs.add(new Run(fileBytes(), held.size(), file.size()));
        held.clear();
        memory.clear();
    }

    private byte[] body(Held row) {
        byte[] body = new byte[row.length()];
        memory.get(row.offset(), body);
        return body;
    }

    /** Visits all rows in order. With {@link Parts#HEADS}, their bodies may be empty. */
    void read(Parts parts, Visitor<Row> visitor) throws IOException, InterruptedException {
        if (runs.isEmpty()) {
            held.sort(Comparator.comparingLong(Held::revision));
            for (Held row : held) {
                visitor.visit(new Row(row.revision(), row.size(), body(row)));
            }
            return;
        }
        if (!held.isEmpty()) {
            writeRun();
        }
        PriorityQueue<RunReader> waiting = new PriorityQueue<>();
        int share = memory.capacity() / runs.size();
        for (int number = 0; number < runs.size(); number++) {
            waiting.add(new RunReader(runs.get(number), memory.slice(number * share, share)));
        }
        for (RunReader first; (first = waiting.poll()) != null; ) {
            byte[] body = first.bodies.read(parts == Parts.ALL ? first.length : 0);
            visitor.visit(new Row(first.revision, first.size, body));
            if (first.next()) {
                waiting.add(first);
            }
        }
    }

    /** Stands at one row of a run. */
    private final class RunReader implements Comparable<RunReader> {
        private final long start;
        private final Section heads;
        private final Section bodies;
        private int rowsLeft;
        private long revision;
        private int size;
        private int length;

        RunReader(Run run, ByteBuffer buffer) throws IOException {
            int headBytes = Math.ceilDiv(buffer.capacity(), HEAD_SHARE);
            start = run.start();
            heads = new Section(start, buffer.slice(0, headBytes));
            bodies = new Section(start + (long) run.rows() * HEAD_BYTES, buffer.position(headBytes).slice());
            rowsLeft = run.rows();
            next();
        }

        boolean next() throws IOException {
            if (rowsLeft-- == 0) {
                return false;
            }
            ByteBuffer head = ByteBuffer.wrap(heads.read(HEAD_BYTES));
            revision = head.getLong();
            size = head.getInt();
            length = head.getInt();
            return true;
        }

        @Override
        public int compareTo(RunReader other) {
            return revision == other.revision
                    ? Long.compare(start, other.start)
                    : Long.compare(revision, other.revision);
        }
    }

    /** Reads the file from a position onwards. All sections share its one descriptor. */
    private final class Section {
        private final ByteBuffer buffer;
        private long position;

        Section(long position, ByteBuffer buffer) {
            this.position = position;
            this.buffer = buffer.limit(0);
        }

        byte[] read(int length) throws IOException {
            byte[] bytes = new byte[length];
            for (int at = 0; at < length; ) {
                if (!buffer.hasRemaining()) {
                    if (file.read(buffer.clear(), position) <= 0) {
                        throw new EOFException("The file that sorts the keys ends early");
                    }
                    position += buffer.flip().limit();
                }
                int taken = Math.min(length - at, buffer.remaining());
                buffer.get(bytes, at, taken);
                at += taken;
            }
            return bytes;
        }
    }

    @Override
    public void close() throws IOException {
        arena.close();
        file.close();
    }
}
