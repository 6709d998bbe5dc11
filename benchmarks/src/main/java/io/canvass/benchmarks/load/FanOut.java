package io.canvass.benchmarks.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Many watchers of one range, on one stream per connection, and one writer. Each delivered event counts as a response, with
 * the time since its write was sent. Every watcher must receive every write once, and in order.
 */
final class FanOut implements GrpcWorkload {
    private static final String PREFIX = "watched/";
    private static final int LAST_KEY = 999_999_999;
    /** The writer waits when this many writes have not reached all watchers, so delivery sets the pace. */
    private static final int WRITES_AHEAD = 8;

    private final LoadOptions options;
    private final List<GrpcSession> sessions;
    private final Tally tally;
    /** Write n has key n. */
    private final List<Write> writes = new ArrayList<>();
    private EventLoop.Schedule schedule = new EventLoop.Schedule(0, 0);
    private int deliveredWrites;
    private boolean writing;
    private long pending;

    FanOut(LoadOptions options, List<GrpcSession> sessions, Tally tally) {
        this.options = options;
        this.sessions = sessions;
        this.tally = tally;
    }

    @Override
    public void prepare() {
        List<GrpcSession.Stream> streams = sessions.stream().map(session -> session.open("/etcdserverpb.Watch/Watch", new Watchers())).toList();
        byte[] create = new Message.Builder().bytes(1, EtcdApi.range(PREFIX, 0, LAST_KEY).build()).build();
        for (int i = 0; i < options.watchers(); i++) {
            pending++;
            streams.get(i % streams.size()).send(create);
        }
    }

    @Override
    public void start(EventLoop.Schedule schedule, long now) {
        this.schedule = schedule;
    }

    @Override
    public void tick(long now) {
        if (writing || writes.size() - deliveredWrites >= WRITES_AHEAD) {
            return;
        }
        Write write = new Write(EtcdApi.key(PREFIX, writes.size()), now);
        writes.add(write);
        writing = true;
        pending += 1L + options.watchers();
        sessions.getFirst().call(EtcdApi.PUT, EtcdApi.put(write.key, options.payloadBytes()), (response, _) -> {
            writing = false;
            pending--;
            if (response.isEmpty()) {
                tally.failed("gRPC error");
            }
        });
    }

    @Override
    public long pending() {
        return pending;
    }

    private final class Watchers implements GrpcSession.Listener {
        /** For each watch ID, the write that comes next. */
        private final Map<Long, Integer> next = new HashMap<>();

        @Override
        public void received(Message response, long now) {
            long id = response.number(2);
            if (response.number(3) != 0) {
                pending--;
                next.put(id, 0);
            }
            if (response.number(4) != 0) {
                tally.failed("watch canceled");
            }
            for (Message event : response.all(11)) {
                int number = next.getOrDefault(id, writes.size());
                if (number < writes.size() && EtcdApi.holds(event.first(2), writes.get(number).key, options.payloadBytes())) {
                    next.put(id, number + 1);
                    delivered(writes.get(number), now);
                } else {
                    tally.failed("event wrong or out of order");
                }
            }
        }

        @Override
        public void closed(boolean reset, long now) {
            throw new IllegalStateException("The server ended a watch stream");
        }

        private void delivered(Write write, long now) {
            tally.answered(schedule, write.sentNanos, now);
            pending--;
            write.deliveries++;
            if (write.deliveries == options.watchers()) {
                deliveredWrites++;
            }
        }
    }

    private static final class Write {
        final byte[] key;
        final long sentNanos;
        int deliveries;

        Write(byte[] key, long sentNanos) {
            this.key = key;
            this.sentNanos = sentNanos;
        }
    }
}
