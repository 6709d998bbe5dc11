package io.canvass.kv.node.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import io.canvass.kv.node.lease.LeaseClock.Phase;
import io.canvass.kv.node.lease.LeaseClock.Timed;
import io.canvass.kv.store.LeaseOwners;
import org.jspecify.annotations.Nullable;

/**
 * The leases of a {@link LeaseClock}, by ID and in two orders of time. A lease takes 85 bytes in arrays and no object,
 * so a million leases do not lengthen a garbage collection.
 *
 * <ul>
 *   <li>The leases fill the slots from 0 without gaps. The slots lie in small pages, so the table grows and shrinks
 *       without a copy of itself.
 *   <li>The slots form a digital search tree, in which each level branches on the next bit of the ID, from the lowest.
 *       Clients may choose IDs. They could make a hash table slow, but this tree has at most 65 levels.
 *   <li>Each {@link Order} is a binary heap of slots.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class LeaseTable {
    /** Each subject of a JWT is an owner, so there can be as many owners as leases. */
    static final int MAX_OWNERS = 1 << 14;
    /** Replaces the names of further owners. No principal has it, so the log decides on their renewals. */
    static final String UNKNOWN_OWNER = "?";

    private static final int PAGE_BITS = 8;
    private static final int PAGE_SLOTS = 1 << PAGE_BITS;
    private static final int NONE = -1;
    private static final List<Phase> PHASES = List.of(Phase.values());

    // The longs of a slot.
    private static final int ID = 0;
    private static final int TTL = 1;
    private static final int RENEWALS = 2;
    private static final int DEADLINE = 3;
    private static final int DUE = 4;
    private static final int IDLE = 5;
    private static final int RECORDED = 6;
    private static final int LONGS = 7;

    // The ints of a slot: its children in the tree, and its places in the heaps.
    private static final int LEFT = 0;
    private static final int RIGHT = 1;
    private static final int DUE_PLACE = 2;
    private static final int IDLE_PLACE = 3;
    // The heaps' own arrays. They are indexed by place, and share the pages because no heap is larger than the table.
    private static final int DUE_HEAP = 4;
    private static final int IDLE_HEAP = 5;
    private static final int INTS = 6;

    /** All leases. */
    final Order byDue = new Order(DUE, DUE_PLACE, DUE_HEAP);
    /** The leases that need a checkpoint once they are idle. */
    final Order byIdle = new Order(IDLE, IDLE_PLACE, IDLE_HEAP);

    private final List<Page> pages = new ArrayList<>();
    private final Map<String, Owner> owners = new ConcurrentHashMap<>();
    private int root = NONE;
    private int recorded;
    private volatile int size;

    private static final class Page {
        final long[] longs = new long[PAGE_SLOTS * LONGS];
        final int[] ints = new int[PAGE_SLOTS * INTS];
        final byte[] phases = new byte[PAGE_SLOTS];
        /** Null for a free slot or an unknown owner. */
        final @Nullable Owner[] owners = new Owner[PAGE_SLOTS];
    }

    private static final class Owner {
        final String name;
        final AtomicInteger leases = new AtomicInteger();

        Owner(String name) {
            this.name = name;
        }
    }

    /** Any thread may call this, without a lock. */
    int size() {
        return size;
    }

    /** The number of leases of each known owner. Any thread may read this view, without a lock. */
    LeaseOwners owners() {
        return new LeaseOwners() {
            @Override
            public int leasesOf(String name) {
                Owner owner = owners.get(name);
                return owner == null ? 0 : owner.leases.get();
            }

            @Override
            public List<String> names() {
                return List.copyOf(owners.keySet());
            }
        };
    }

    /** Whether any lease has a checkpoint. */
    boolean hasRecorded() {
        return recorded > 0;
    }

    @Nullable Timed get(long id) {
        int slot = find(id);
        return slot == NONE ? null : read(slot);
    }

    /** Adds the lease, or replaces the one with its ID. */
    void put(Timed lease) {
        int found = find(lease.id());
        int slot = found == NONE ? add(lease.id()) : found;
        write(slot, lease);
        byDue.update(slot);
        if (lease.needsCheckpoint()) {
            byIdle.update(slot);
        } else {
            byIdle.remove(slot);
        }
    }

    /** Takes linear time. The change must keep each lease's ID. */
    void replaceAll(UnaryOperator<Timed> change) {
        byIdle.count = 0;
        for (int slot = 0; slot < size; slot++) {
            Timed lease = change.apply(read(slot));
            write(slot, lease);
            byDue.set(slot, slot);
            setInt(slot, IDLE_PLACE, NONE);
            if (lease.needsCheckpoint()) {
                byIdle.set(byIdle.count++, slot);
            }
        }
        byDue.restore();
        byIdle.restore();
    }

    void remove(long id) {
        int slot = find(id);
        if (slot == NONE) {
            return;
        }
        byDue.remove(slot);
        byIdle.remove(slot);
        unlink(slot);
        releaseOwner(slot);
        recorded -= getLong(slot, RECORDED) == 0 ? 0 : 1;
        int last = size - 1;
        if (slot != last) {
            move(last, slot);
        }
        size = last;
        // One page stays free, so that a count that varies around a page's end allocates nothing.
        if (last <= (pages.size() - 2) * PAGE_SLOTS) {
            pages.removeLast();
        }
    }

    void clear() {
        pages.clear();
        owners.clear();
        byDue.count = 0;
        byIdle.count = 0;
        root = NONE;
        recorded = 0;
        size = 0;
    }

    // ---- slots

    private int add(long id) {
        int slot = size;
        if (slot == pages.size() * PAGE_SLOTS) {
            pages.add(new Page());
        }
        size = slot + 1;
        setLong(slot, ID, id);
        setLong(slot, RECORDED, 0);
        for (int field = LEFT; field <= IDLE_PLACE; field++) {
            setInt(slot, field, NONE);
        }
        link(id, slot);
        return slot;
    }

    private Timed read(int slot) {
        Page page = page(slot);
        long[] longs = page.longs;
        int at = offset(slot) * LONGS;
        Owner owner = page.owners[offset(slot)];
        return new Timed(longs[at + ID], longs[at + TTL], longs[at + RENEWALS],
                owner == null ? UNKNOWN_OWNER : owner.name, PHASES.get(page.phases[offset(slot)]),
                longs[at + DEADLINE], longs[at + DUE], longs[at + IDLE], longs[at + RECORDED]);
    }

    private void write(int slot, Timed lease) {
        Page page = page(slot);
        long[] longs = page.longs;
        int at = offset(slot) * LONGS;
        recorded += (lease.recordedMillis() == 0 ? 0 : 1) - (longs[at + RECORDED] == 0 ? 0 : 1);
        longs[at + TTL] = lease.ttlNanos();
        longs[at + RENEWALS] = lease.renewals();
        longs[at + DEADLINE] = lease.deadlineNanos();
        longs[at + DUE] = lease.dueNanos();
        longs[at + IDLE] = lease.idleNanos();
        longs[at + RECORDED] = lease.recordedMillis();
        page.phases[offset(slot)] = (byte) PHASES.indexOf(lease.phase());
        Owner owner = page.owners[offset(slot)];
        if (!lease.owner().equals(owner == null ? UNKNOWN_OWNER : owner.name)) {
            releaseOwner(slot);
            page.owners[offset(slot)] = holdOwner(lease.owner());
        }
    }

    private void move(int from, int to) {
        Page source = page(from);
        Page target = page(to);
        System.arraycopy(source.longs, offset(from) * LONGS, target.longs, offset(to) * LONGS, LONGS);
        System.arraycopy(source.ints, offset(from) * INTS, target.ints, offset(to) * INTS, IDLE_PLACE + 1);
        target.phases[offset(to)] = source.phases[offset(from)];
        target.owners[offset(to)] = source.owners[offset(from)];
        source.owners[offset(from)] = null;
        link(getLong(to, ID), to);
        byDue.moved(to);
        byIdle.moved(to);
    }

    private @Nullable Owner holdOwner(String name) {
        Owner owner = owners.size() < MAX_OWNERS ? owners.computeIfAbsent(name, Owner::new) : owners.get(name);
        if (owner != null) {
            owner.leases.incrementAndGet();
        }
        return owner;
    }

    private void releaseOwner(int slot) {
        Owner owner = page(slot).owners[offset(slot)];
        page(slot).owners[offset(slot)] = null;
        if (owner != null && owner.leases.decrementAndGet() == 0) {
            owners.remove(owner.name);
        }
    }

    private Page page(int slot) {
        return pages.get(slot >> PAGE_BITS);
    }

    private static int offset(int slot) {
        return slot & (PAGE_SLOTS - 1);
    }

    private long getLong(int slot, int field) {
        return page(slot).longs[offset(slot) * LONGS + field];
    }

    private void setLong(int slot, int field, long value) {
        page(slot).longs[offset(slot) * LONGS + field] = value;
    }

    private int getInt(int slot, int field) {
        return page(slot).ints[offset(slot) * INTS + field];
    }

    private void setInt(int slot, int field, int value) {
        page(slot).ints[offset(slot) * INTS + field] = value;
    }

    // ---- the tree

    private int find(long id) {
        int slot = root;
        for (long bits = id; slot != NONE && getLong(slot, ID) != id; bits >>>= 1) {
            slot = getInt(slot, side(bits));
        }
        return slot;
    }

    /** Sets the link at which the search for this ID ends. */
    private void link(long id, int target) {
        int parent = NONE;
        int side = LEFT;
        int slot = root;
        for (long bits = id; slot != NONE && getLong(slot, ID) != id; bits >>>= 1) {
            parent = slot;
            side = side(bits);
            slot = getInt(slot, side);
        }
        if (parent == NONE) {
            root = target;
        } else {
            setInt(parent, side, target);
        }
    }

    /** Any leaf below the slot can replace it, because the leaf's ID has the bits of the path to the slot. */
    private void unlink(int slot) {
        int leaf = slot;
        for (int child = anyChild(slot); child != NONE; child = anyChild(child)) {
            leaf = child;
        }
        link(getLong(leaf, ID), NONE);
        if (leaf != slot) {
            setInt(leaf, LEFT, getInt(slot, LEFT));
            setInt(leaf, RIGHT, getInt(slot, RIGHT));
            link(getLong(slot, ID), leaf);
        }
    }

    private int anyChild(int slot) {
        int left = getInt(slot, LEFT);
        return left != NONE ? left : getInt(slot, RIGHT);
    }

    private static int side(long bits) {
        return (bits & 1) == 0 ? LEFT : RIGHT;
    }

    /** Leases by one of their times, and then by ID. */
    final class Order {
        private final int time;
        private final int places;
        private final int heap;
        private int count;

        private Order(int time, int places, int heap) {
            this.time = time;
            this.places = places;
            this.heap = heap;
        }

        boolean isEmpty() {
            return count == 0;
        }

        /** The order must not be empty. */
        Timed first() {
            return read(getInt(0, heap));
        }

        /** Adds the slot, or moves it to the place for its new time. */
        private void update(int slot) {
            int place = getInt(slot, places);
            settle(place == NONE ? count++ : place, slot);
        }

        private void remove(int slot) {
            int place = getInt(slot, places);
            if (place != NONE) {
                setInt(slot, places, NONE);
                if (place != --count) {
                    settle(place, getInt(count, heap));
                }
            }
        }

        private void moved(int slot) {
            int place = getInt(slot, places);
            if (place != NONE) {
                set(place, slot);
            }
        }

        private void restore() {
            for (int place = count / 2 - 1; place >= 0; place--) {
                sink(place, getInt(place, heap));
            }
        }

        private void settle(int from, int slot) {
            int place = from;
            while (place > 0 && isBefore(slot, getInt((place - 1) / 2, heap))) {
                set(place, getInt((place - 1) / 2, heap));
                place = (place - 1) / 2;
            }
            sink(place, slot);
        }

        private void sink(int from, int slot) {
            int place = from;
            for (int child = 2 * place + 1; child < count; child = 2 * place + 1) {
                if (child + 1 < count && isBefore(getInt(child + 1, heap), getInt(child, heap))) {
                    child++;
                }
                if (!isBefore(getInt(child, heap), slot)) {
                    break;
                }
                set(place, getInt(child, heap));
                place = child;
            }
            set(place, slot);
        }

        private void set(int place, int slot) {
            setInt(place, heap, slot);
            setInt(slot, places, place);
        }

        /** Compares the difference, because {@code nanoTime} values may overflow. */
        private boolean isBefore(int slot, int other) {
            long difference = getLong(slot, time) - getLong(other, time);
            return difference != 0 ? difference < 0 : getLong(slot, ID) < getLong(other, ID);
        }
    }
}
