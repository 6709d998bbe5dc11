package io.canvass.benchmarks.load;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;

/**
 * Renews each lease three times per TTL, as etcd's client does, on one stream per connection. The rate is fixed and even, so
 * the result is the servers' CPU time.
 */
final class KeepAlives implements GrpcWorkload {
    private static final String SERVICE = "/etcdserverpb.Lease/";
    private static final int TTL_SECONDS = 10;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(TTL_SECONDS) / 3;
    private static final int CONCURRENT_CALLS = 128;

    private final List<GrpcSession> sessions;
    private final Tally tally;
    private final long[] leases;
    private final List<Renewals> streams = new ArrayList<>();
    private long startNanos;
    private long sent;
    private long pending;

    KeepAlives(LoadOptions options, List<GrpcSession> sessions, Tally tally) {
        this.sessions = sessions;
        this.tally = tally;
        leases = new long[options.leases()];
    }

    @Override
    public void prepare() {
        forEachLease("LeaseGrant", _ -> new Message.Builder().number(1, TTL_SECONDS).build(), (lease, response) -> {
            leases[lease] = response.map(granted -> granted.number(2)).orElse(0L);
            if (leases[lease] == 0) {
                tally.failed("lease not granted");
            }
        });
    }

    @Override
    public void start(EventLoop.Schedule schedule, long now) {
        startNanos = now;
        sessions.forEach(session -> streams.add(new Renewals(session, schedule)));
    }

    @Override
    public void tick(long now) {
        long due = (long) ((double) (now - startNanos) / PERIOD_NANOS * leases.length);
        for (; sent < due; sent++) {
            int lease = (int) (sent % leases.length);
            streams.get(lease % streams.size()).renew(leases[lease], now);
        }
    }

    /** Otherwise the leases would expire during the other system's run. One that has already expired needs nothing. */
    @Override
    public void cleanUp() {
        forEachLease("LeaseRevoke", lease -> new Message.Builder().number(1, leases[lease]).build(), (_, _) -> {});
    }

    @Override
    public long pending() {
        return pending;
    }

    private void forEachLease(String method, IntFunction<byte[]> request, BiConsumer<Integer, Optional<Message>> reply) {
        pending += leases.length;
        for (int lease = 0; lease < CONCURRENT_CALLS; lease++) {
            callFrom(lease, method, request, reply);
        }
    }

    private void callFrom(int lease, String method, IntFunction<byte[]> request, BiConsumer<Integer, Optional<Message>> reply) {
        if (lease < leases.length) {
            sessions.getFirst().call(SERVICE + method, request.apply(lease), (response, _) -> {
                pending--;
                reply.accept(lease, response);
                callFrom(lease + CONCURRENT_CALLS, method, request, reply);
            });
        }
    }

    private final class Renewals implements GrpcSession.Listener {
        private final EventLoop.Schedule schedule;
        private final GrpcSession.Stream stream;
        /** The server responds in order. */
        private final ArrayDeque<Renewal> unanswered = new ArrayDeque<>();

        Renewals(GrpcSession session, EventLoop.Schedule schedule) {
            this.schedule = schedule;
            stream = session.open(SERVICE + "LeaseKeepAlive", this);
        }

        void renew(long id, long now) {
            pending++;
            unanswered.add(new Renewal(id, now));
            stream.send(new Message.Builder().number(1, id).build());
        }

        @Override
        public void received(Message response, long now) {
            Renewal renewal = unanswered.remove();
            pending--;
            if (response.number(2) == renewal.id() && response.number(3) > 0) {
                tally.answered(schedule, renewal.sentNanos(), now);
            } else {
                tally.failed("lease not renewed");
            }
        }

        @Override
        public void closed(boolean reset, long now) {
            throw new IllegalStateException("The server ended a keep-alive stream");
        }
    }

    private record Renewal(long id, long sentNanos) {}
}
