package io.canvass.kv.replica;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.simulation.Machine;
import io.canvass.raft.simulation.Workload;

/** A simulated state machine that keeps only its position, which makes runs cheap. The simulator's own commands change nothing. */
final class PositionMachine implements Machine {
    private long index;
    private long epoch;

    interface Listener {
        void started(int server);

        void applied(int server, Entry entry);

        /** @param epoch that of the snapshot's last entry */
        void installed(int server, long epoch);

        void crashed(int server);
    }

    static Kind kind(Listener listener) {
        return new Kind() {
            @Override
            public Machine make() {
                return new PositionMachine();
            }

            @Override
            public Bytes write(String key, String value) {
                return FenceSender.NO_CHANGE;
            }

            @Override
            public Bytes compareAndSet(String key, Seen expected, String value) {
                return FenceSender.NO_CHANGE;
            }

            @Override
            public Workload workload(Workload.World world) {
                return new Reports(listener, new HashMap<>());
            }
        };
    }

    @Override
    public long applied() {
        return index;
    }

    @Override
    public List<Answer> apply(List<Entry> entries) {
        index += entries.size();
        epoch = entries.isEmpty() ? epoch : entries.getLast().epoch();
        return Collections.nCopies(entries.size(), Answer.DONE);
    }

    @Override
    public long hash() {
        return epoch;
    }

    @Override
    public Optional<Seen> get(String key) {
        return Optional.empty();
    }

    @Override
    public void close() {}

    private record Reports(Listener listener, Map<Integer, Machine> machines) implements Workload {
        @Override
        public void applied(int replica, Entry entry, Answer answer) {
            listener.applied(replica, entry);
        }

        /** A snapshot replaces the machine of a running process. */
        @Override
        public void stands(int replica, long life, Machine machine) {
            Machine before = machines.put(replica, machine);
            if (before == null) {
                listener.started(replica);
            } else if (!before.equals(machine)) {
                listener.installed(replica, ((PositionMachine) machine).epoch);
            }
        }

        @Override
        public void crashed(int replica) {
            machines.remove(replica);
            listener.crashed(replica);
        }

        @Override
        public Bytes write(long request) {
            return FenceSender.NO_CHANGE;
        }

        @Override
        public void read(long request) {}

        @Override
        public void answered(long request, Entry entry, Answer answer) {}

        @Override
        public void haveRead(long request, Machine machine) {}

        @Override
        public void forget(long request) {}

        @Override
        public void requireKept() {}
    }
}
