package io.canvass.benchmarks.load;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * kube-apiserver's update: a transaction that puts a key if its mod_revision is the known one, and reads it otherwise.
 * Each key belongs to one caller, so every comparison must hold.
 */
final class CompareAndPut implements GrpcWorkload {
    private static final String PREFIX = "txn/";
    private static final int TARGET_MOD = 2;

    private final LoadOptions options;
    private final GrpcSession session;
    private final Tally tally;
    private final Callers callers;
    private final int callerCount;
    private final int keysPerCaller;
    /** Zero for a key that does not exist. */
    private final long[] revisions;
    private boolean reading;

    CompareAndPut(LoadOptions options, List<GrpcSession> sessions, Tally tally) {
        this.options = options;
        this.tally = tally;
        session = sessions.getFirst();
        callers = new Callers(options, sessions, tally, Update::new);
        callerCount = sessions.size() * options.streams();
        keysPerCaller = Math.ceilDiv(options.keys(), callerCount);
        revisions = new long[callerCount * keysPerCaller];
    }

    /** Reads the revisions that earlier runs left, without the values. */
    @Override
    public void prepare() {
        reading = true;
        session.call(EtcdApi.RANGE, EtcdApi.range(PREFIX, 0, revisions.length).number(8, 1).build(), (response, _) -> {
            reading = false;
            response.ifPresentOrElse(
                    range -> range.all(2).forEach(keyValue -> revisions[keyValue.first(1).keyNumber()] = EtcdApi.modRevision(keyValue)),
                    () -> tally.failed("gRPC error"));
        });
    }

    @Override
    public void start(EventLoop.Schedule schedule, long now) {
        callers.start(schedule, now);
    }

    @Override
    public long pending() {
        return reading ? 1 : callers.pending();
    }

    private final class Update implements Callers.Caller {
        private final int caller;
        private int number;

        Update(int caller) {
            this.caller = caller;
        }

        @Override
        public String path() {
            return "/etcdserverpb.KV/Txn";
        }

        @Override
        public byte[] request() {
            number = caller + callerCount * ThreadLocalRandom.current().nextInt(keysPerCaller);
            byte[] key = EtcdApi.key(PREFIX, number);
            return new Message.Builder()
                    .bytes(1, new Message.Builder().number(2, TARGET_MOD).bytes(3, key).number(6, revisions[number]).build())
                    .bytes(2, new Message.Builder().bytes(2, EtcdApi.put(key, options.payloadBytes())).build())
                    .bytes(3, new Message.Builder().bytes(1, EtcdApi.get(key)).build())
                    .build();
        }

        @Override
        public Optional<String> check(Message response) {
            Message result = response.first(3);
            if (response.number(2) == 0) {
                revisions[number] = EtcdApi.modRevision(result.first(1).first(2));
                return Optional.of("comparison failed");
            }
            long before = revisions[number];
            revisions[number] = EtcdApi.revision(response);
            return Callers.Caller.unless(revisions[number] > before && result.all(2).size() == 1, "put missing");
        }
    }
}
