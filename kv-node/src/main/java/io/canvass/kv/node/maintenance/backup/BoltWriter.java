package io.canvass.kv.node.maintenance.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.store.CopyReader.Visitor;

/**
 * Writes a database in format 2 of <a href="https://github.com/etcd-io/bbolt">bbolt</a>, for little-endian processors. Each B+ tree
 * is built from its leaves up, so only one node of each level is in memory. The file is the result of {@link #finish}, followed by
 * the nodes. Not thread-safe.
 *
 * <p>A node fills one or more pages. It has a header (page number, type, number of elements, number of further pages), a table with
 * the offset and sizes of each element, and then the keys and values.
 */
@SuppressWarnings("ByteBufferBackingArray") // Every buffer is allocated here.
final class BoltWriter {
    private static final int PAGE_BYTES = 4096;
    private static final int HEADER_BYTES = 16;
    private static final int ELEMENT_BYTES = 16;
    /** With leaves of one page, values of a few kilobytes would leave half of the file empty. */
    private static final int LEAF_BYTES = 8 * PAGE_BYTES;
    private static final int BRANCH_CHILDREN = 100;
    /** bbolt panics when it rebalances below a branch that has only one child. */
    private static final int MIN_CHILDREN = 2;

    private static final short BRANCH = 0x01;
    private static final short LEAF = 0x02;
    private static final short META = 0x04;
    private static final short FREE_LIST = 0x10;
    private static final int PLAIN_ELEMENT = 0;
    private static final int BUCKET_ELEMENT = 1;
    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    /** It follows the two meta pages. */
    private static final int FREE_LIST_PAGE = 2;

    private final Visitor<byte[]> nodes;
    private final List<Row> buckets = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();
    /** The nodes that have no parent yet, for each level from the leaves up. */
    private final List<List<Child>> levels = new ArrayList<>();
    private int rowBytes;
    private long nextPage = FREE_LIST_PAGE + 1;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Row(byte[] key, byte[] value) {
        int bytes() {
            return ELEMENT_BYTES + key.length + value.length;
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Child(byte[] firstKey, long page) {}

    /** @param nodes receives each node, and may keep the array */
    BoltWriter(Visitor<byte[]> nodes) {
        this.nodes = nodes;
    }

    /** Adds a row to the next bucket. Its keys must ascend. */
    void put(byte[] key, byte[] value) throws IOException, InterruptedException {
        Row row = new Row(key, value);
        if (!rows.isEmpty() && HEADER_BYTES + rowBytes + row.bytes() > LEAF_BYTES) {
            endLeaf();
        }
        rows.add(row);
        rowBytes += row.bytes();
    }

    /** Makes a bucket of the rows since the previous one. The names must ascend. */
    void endBucket(String name) throws IOException, InterruptedException {
        endLeaf();
        for (int level = 0; levels.get(level).size() > 1; level++) {
            add(level + 1, branch(levels.get(level)));
        }
        // The root's page, and a sequence number that etcd does not use.
        byte[] bucket = buffer(2 * Long.BYTES).putLong(levels.getLast().getFirst().page()).array();
        buckets.add(new Row(name.getBytes(StandardCharsets.US_ASCII), bucket));
        levels.clear();
    }

    /** Writes the last node, and returns the pages with which the file begins. */
    byte[] finish() throws IOException, InterruptedException {
        long root = leaf(buckets, BUCKET_ELEMENT);
        ByteBuffer start = buffer((FREE_LIST_PAGE + 1) * PAGE_BYTES);
        for (int page = 0; page < FREE_LIST_PAGE; page++) {
            // No flags, the root bucket with its sequence number, the free list, the number of pages and a transaction ID.
            byte[] meta = buffer(4 * Integer.BYTES + 5 * Long.BYTES).putInt(MAGIC).putInt(VERSION).putInt(PAGE_BYTES)
                    .putInt(0).putLong(root).putLong(0).putLong(FREE_LIST_PAGE).putLong(nextPage).putLong(page).array();
            start.position(page * PAGE_BYTES).putLong(page).putShort(META);
            start.position(page * PAGE_BYTES + HEADER_BYTES).put(meta).putLong(fnv1a(meta));
        }
        return start.position(FREE_LIST_PAGE * PAGE_BYTES).putLong(FREE_LIST_PAGE).putShort(FREE_LIST).array();
    }

    /** The size of the whole file, after {@link #finish}. */
    long bytes() {
        return nextPage * PAGE_BYTES;
    }

    private void endLeaf() throws IOException, InterruptedException {
        add(0, new Child(rows.isEmpty() ? new byte[0] : rows.getFirst().key(), leaf(rows, PLAIN_ELEMENT)));
        rows.clear();
        rowBytes = 0;
    }

    private void add(int level, Child child) throws IOException, InterruptedException {
        if (level == levels.size()) {
            levels.add(new ArrayList<>());
        }
        List<Child> waiting = levels.get(level);
        waiting.add(child);
        if (waiting.size() == BRANCH_CHILDREN + MIN_CHILDREN) {
            List<Child> full = waiting.subList(0, BRANCH_CHILDREN);
            add(level + 1, branch(full));
            full.clear();
        }
    }

    private long leaf(List<Row> elements, int flags) throws IOException, InterruptedException {
        ByteBuffer node = node(LEAF, elements.size(), elements.stream().mapToInt(Row::bytes).sum());
        int at = HEADER_BYTES + elements.size() * ELEMENT_BYTES;
        for (Row row : elements) {
            int offset = at - node.position();
            node.putInt(flags).putInt(offset).putInt(row.key().length).putInt(row.value().length);
            node.put(at, row.key()).put(at + row.key().length, row.value());
            at += row.key().length + row.value().length;
        }
        return write(node);
    }

    private Child branch(List<Child> children) throws IOException, InterruptedException {
        ByteBuffer node = node(BRANCH, children.size(), children.stream().mapToInt(child -> ELEMENT_BYTES + child.firstKey().length).sum());
        int at = HEADER_BYTES + children.size() * ELEMENT_BYTES;
        for (Child child : children) {
            node.putInt(at - node.position()).putInt(child.firstKey().length).putLong(child.page()).put(at, child.firstKey());
            at += child.firstKey().length;
        }
        return new Child(children.getFirst().firstKey(), write(node));
    }

    private ByteBuffer node(short type, int elements, int elementBytes) {
        int pages = Math.ceilDiv(HEADER_BYTES + elementBytes, PAGE_BYTES);
        return buffer(pages * PAGE_BYTES).putLong(nextPage).putShort(type).putShort((short) elements).putInt(pages - 1);
    }

    private long write(ByteBuffer node) throws IOException, InterruptedException {
        nodes.visit(node.array());
        long page = nextPage;
        nextPage += node.capacity() / PAGE_BYTES;
        return page;
    }

    private static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static long fnv1a(byte[] bytes) {
        long hash = 0xcbf29ce484222325L;
        for (byte each : bytes) {
            hash = (hash ^ Byte.toUnsignedLong(each)) * 0x100000001b3L;
        }
        return hash;
    }
}
