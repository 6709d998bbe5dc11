package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.ForwardGrpc;
import io.canvass.proto.kv.v1.ForwardPing;
import io.canvass.proto.kv.v1.WriteRequest;
import io.canvass.proto.kv.v1.WriteResponse;
import io.canvass.raft.runtime.Host;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** Receives forwarded writes. It proposes or refuses them but never forwards them again, so requests cannot loop. */
public final class ForwardService extends ForwardGrpc.ForwardImplBase {
    private final int maxInFlight;
    private final SpaceGuard space;
    private final LoggedRenewals loggedRenewals;
    private final Spans spans;
    private final Delays delays;
    private final ServiceGate<RaftAccess> gate = new ServiceGate<>();
    private final Fences fences = new Fences();
    private final ForwardReaders readers;
    private volatile ForwardSession.Results results = ForwardSession.Results.UNLIMITED;
    private volatile LongSupplier listened = () -> 0;

    /** @param maxInFlight maximum unanswered requests per stream; gRPC's flow control holds back the rest */
    ForwardService(
            Host host, int maxInFlight, SpaceGuard space, LoggedRenewals loggedRenewals, Spans spans,
            Delays delays) {
        this.readers = new ForwardReaders(host, () -> listened.getAsLong());
        this.maxInFlight = maxInFlight;
        this.space = space;
        this.loggedRenewals = loggedRenewals;
        this.spans = spans;
        this.delays = delays;
    }

    /**
     * Limits the memory for results, which is otherwise unlimited. Call it before {@link #attach}.
     *
     * @param sizes estimates the size of a command's result
     */
    public void limitResults(ToLongFunction<Command> sizes, ResultMemory memory) {
        results = command -> {
            long bytes = sizes.applyAsLong(command);
            // A tagged write can succeed without a reservation, so it does not overtake the leader's own waiting
            // requests.
            return bytes > 0 && command.hasTag() && memory.hasWaiters() ? Optional.empty() : memory.reserveNow(bytes);
        };
    }

    /** Called once, when the replica is open. Requests that arrive earlier are refused. */
    public void attach(RaftAccess access) {
        listened = access::listeningNanos;
        gate.open(access.status().clusterId(), access);
    }

    /**
     * The age of the oldest store read that a forwarded write is waiting for; zero if there is none. Such a write is not in the
     * log yet, so the replica cannot see that it hangs. Cheap and thread-safe.
     */
    public Duration stalledFor() {
        return readers.oldest();
    }

    /** Call it after the peer port has closed. */
    void close() {
        readers.close();
    }

    @Override
    public void ping(ForwardPing request, StreamObserver<ForwardPing> responses) {
        responses.onNext(ForwardPing.getDefaultInstance());
        responses.onCompleted();
    }

    @Override
    public StreamObserver<WriteRequest> write(StreamObserver<WriteResponse> responses) {
        return new ForwardSession(
                gate, (ServerCallStreamObserver<WriteResponse>) responses, maxInFlight, space, loggedRenewals, spans,
                command -> results.reserve(command), fences, readers, delays);
    }
}
