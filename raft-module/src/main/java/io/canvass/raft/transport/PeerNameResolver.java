package io.canvass.raft.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver backed by {@link AsyncResolver}. gRPC's own resolver caches results for 30 seconds, and breaks
 * the channel permanently if its executor rejects a lookup.
 *
 * <p>gRPC calls this class in the channel's synchronization context, and retries after a failure.
 */
final class PeerNameResolver extends NameResolver {
    static final String SCHEME = "canvass-peer";

    private final QuietLookup lookup;
    private final PeerAddress peer;
    private final SynchronizationContext context;
    private @Nullable Listener2 listener;
    private boolean resolving;

    /** Finds the addresses of one peer. Calls back once, on any thread. */
    interface Lookup {
        void resolve(Consumer<Resolution> then);
    }

    private PeerNameResolver(QuietLookup lookup, PeerAddress peer, SynchronizationContext context) {
        this.lookup = lookup;
        this.peer = peer;
        this.context = context;
    }

    /** Returns a factory that always resolves this peer, whatever the channel's target. */
    static NameResolver.Factory towards(PeerAddress peer, QuietLookup lookup) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, NameResolver.Args args) {
                return new PeerNameResolver(lookup, peer, args.getSynchronizationContext());
            }

            @Override
            public String getDefaultScheme() {
                return SCHEME;
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return peer.toString();
    }

    @Override
    public void start(Listener2 told) {
        listener = told;
        refresh();
    }

    @Override
    public void refresh() {
        if (!resolving && listener != null) {
            resolving = true;
            lookup.resolve(answer -> context.execute(() -> resolved(answer)));
        }
    }

    private void resolved(List<InetAddress> addresses) {
        resolving = false;
        Listener2 told = listener;
        if (told == null) {
            return;
        }
        Status _ = told.onResult2(ResolutionResult.newBuilder()
                .setAddressesOrError(StatusOr.fromValue(addresses.stream()
                        .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, peer.port())))
                        .toList()))
                .build());
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
