package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.Message.SnapshotRequest;
import io.canvass.raft.core.Message.SnapshotResponse;
import io.canvass.raft.core.Message.SnapshotResult;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.SnapshotSender.Ended;
import io.canvass.raft.runtime.SnapshotSender.Recipient;

import static org.awaitility.Awaitility.await;

/** Connects a sender to a receiver in memory, and responds as the runtime would. */
final class SnapshotPipe implements SnapshotSender.Line {
    final List<SnapshotRequest> sent = new CopyOnWriteArrayList<>();
    final List<SnapshotReceiver.Verdict> verdicts = new CopyOnWriteArrayList<>();
    final List<Ended> ends = new CopyOnWriteArrayList<>();
    final AtomicInteger underWay = new AtomicInteger();
    final AtomicInteger mostUnderWay = new AtomicInteger();
    private final SnapshotReceiver receiver;
    private final List<SnapshotSender> senders = new ArrayList<>();
    /** Lets a test drop, pass or replace each chunk. */
    volatile Function<SnapshotRequest, List<SnapshotRequest>> way = List::of;

    volatile boolean ready = true;

    SnapshotPipe(SnapshotReceiver receiver) {
        this.receiver = receiver;
    }

    /** Starts a transfer. Responses go to the most recently started sender. */
    SnapshotSender begin(SnapshotSender.Source source, SnapshotSender.Limits limits, long session) {
        SnapshotSender sender = new SnapshotSender(
                new Recipient(SnapshotTrees.CLUSTER, SnapshotTrees.PEER, 7, session),
                source,
                this,
                limits,
                System::nanoTime,
                System::nanoTime,
                ends::add,
                "test-snapshot-sender",
                Host.SYSTEM);
        synchronized (senders) {
            senders.add(sender);
        }
        sender.start();
        return sender;
    }

    Ended awaitEnd(int count) {
        await().atMost(LocalGroup.PATIENCE).until(() -> ends.size() >= count);
        return ends.get(count - 1);
    }

    List<SnapshotPart> parts(long session) throws BrokenSnapshotException {
        List<SnapshotPart> parts = new ArrayList<>();
        for (SnapshotRequest request : sent) {
            if (request.session() == session) {
                parts.add(SnapshotPart.decode(request.data()));
            }
        }
        return parts;
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void send(SnapshotRequest part) {
        sent.add(part);
        mostUnderWay.accumulateAndGet(underWay.incrementAndGet(), Math::max);
        for (SnapshotRequest each : way.apply(part)) {
            deliver(each);
        }
    }

    void deliver(SnapshotRequest part) {
        if (!receiver.offer(part, verdict -> judged(part, verdict))) {
            throw new AssertionError("More chunks were in flight than the receiver allows");
        }
    }

    private void judged(SnapshotRequest part, SnapshotReceiver.Verdict verdict) {
        verdicts.add(verdict);
        switch (verdict) {
            case SnapshotReceiver.Verdict.Passed passed ->
                answer(part, passed.request().last() ? SnapshotResult.INSTALLED : SnapshotResult.TAKEN);
            case SnapshotReceiver.Verdict.Refused r -> answer(part, SnapshotResult.BUSY);
            case SnapshotReceiver.Verdict.Outdated o -> {}
        }
    }

    void answer(SnapshotRequest part, SnapshotResult result) {
        underWay.decrementAndGet();
        SnapshotResponse response = new SnapshotResponse(
                        part.epoch(), ReplicaKey.NONE, part.session(), part.sentAtNanos(), result)
                .withReceived(receiver.received(part.epoch(), part.session()));
        newest().answered(response);
    }

    private SnapshotSender newest() {
        synchronized (senders) {
            return senders.getLast();
        }
    }

    /** A source that takes its checkpoint from these {@link Checkpoints}. */
    static SnapshotSender.Source from(Checkpoints checkpoints) {
        return stopped -> checkpoints.take(1, stopped);
    }

    static SnapshotRequest request(long epoch, long session, LogBase base, Bytes data, boolean last) {
        return new SnapshotRequest(SnapshotTrees.CLUSTER, SnapshotTrees.PEER, epoch, session, base, data, last, 5);
    }
}
