package io.canvass.raft.transport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;

/** Serves the peer port before a {@link GrpcTransport} is open, with the same connection limits and security. */
public final class ServicePort implements AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 1 << 20;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final EventLoops loops;
    private final PeerServer server;

    /**
     * Starts listening.
     *
     * @param port 0 for an ephemeral port
     * @param services services that any node may call
     * @throws TransportException if the address cannot be bound
     */
    public ServicePort(String host, int port, PeerSecurity security, List<BindableService> services) {
        this(host, port, security, services, Optional.empty());
    }

    /**
     * Starts listening, with services that only members may call.
     *
     * @param members supplies the members' node IDs
     */
    public ServicePort(
            String host, int port, PeerSecurity security, List<BindableService> services, Supplier<Set<String>> members) {
        this(host, port, security, services, Optional.of(members));
    }

    private ServicePort(
            String host,
            int port,
            PeerSecurity security,
            List<BindableService> services,
            Optional<Supplier<Set<String>>> members) {
        Refusals refusals = new Refusals();
        ServerSettings listening = new ServerSettings(
                host,
                port,
                MAX_MESSAGE_BYTES,
                TransportConfig.DEFAULT_CONNECT_TIMEOUT,
                TransportConfig.MIN_KEEP_ALIVE_INTERVAL,
                TransportConfig.DEFAULT_KEEP_ALIVE_TIMEOUT);
        InboundTls tls = new InboundTls(security, refusals);
        CallerCheck callers = new CallerCheck(tls, refusals, members);
        List<ServerServiceDefinition> guarded = services.stream()
                .map(service -> PeerServer.guarded(service, callers, refusals))
                .toList();
        loops = new EventLoops("canvass-service-port");
        server = new PeerServer(listening, loops, refusals, tls, guarded);
        try {
            server.start();
        } catch (TransportException e) {
            close();
            throw e;
        }
    }

    /** The bound port. */
    public int port() {
        return server.port();
    }

    /** Gives calls in progress one second to finish, and then releases the port. */
    @Override
    public void close() {
        long timeoutNanos = CLOSE_TIMEOUT.toNanos();
        server.drain(timeoutNanos);
        server.close(timeoutNanos);
        loops.close(timeoutNanos);
    }
}
