package io.canvass.kv.node.cluster.control;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.proto.raft.v1.PeerGrpc;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.transport.PeerSecurity;
import io.canvass.raft.transport.ServicePort;
import io.canvass.raft.transport.TransportException;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * Serves a node's alarms on the peer port after its replica has halted. Halting closes the transport, so without this class
 * other members could not fetch the alarm that explains the halt.
 */
final class HaltedPort implements RaftListener, AutoCloseable {
    /** The interval between attempts to bind the port. The transport releases the port within a few seconds. */
    private static final long RETRY_MILLIS = 500;

    private final String host;
    private final int port;
    private final PeerSecurity security;
    private final BindableService alarms;
    private volatile Set<String> members = Set.of();

    // Guarded by this.
    private Optional<ServicePort> open = Optional.empty();
    private boolean closed;

    HaltedPort(String host, int port, PeerSecurity security, BindableService alarms) {
        this.host = host;
        this.port = port;
        this.security = security;
        this.alarms = alarms;
    }

    @Override
    public void membersChanged(Configuration configuration) {
        members = configuration.members().stream()
                .map(member -> member.key().nodeId())
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void halted(String reason) {
        Thread.ofPlatform().name("kv-halted-port").daemon().start(this::open);
    }

    private synchronized void open() {
        try {
            while (!closed && open.isEmpty()) {
                open = listen();
                if (open.isEmpty()) {
                    wait(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns empty while the transport still holds the port. */
    private Optional<ServicePort> listen() {
        try {
            return Optional.of(new ServicePort(host, port, security, List.of(alarms, new NoPeer()), () -> members));
        } catch (TransportException _) {
            return Optional.empty();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
        open.ifPresent(ServicePort::close);
    }

    /** Rejects peer streams with a message that says that the replica has halted. */
    private static final class NoPeer extends PeerGrpc.PeerImplBase {
        @Override
        public StreamObserver<Frame> exchange(StreamObserver<Frame> responses) {
            responses.onError(Status.UNAVAILABLE.withDescription("The replica has halted").asRuntimeException());
            return new StreamObserver<>() {
                @Override
                public void onNext(Frame frame) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
