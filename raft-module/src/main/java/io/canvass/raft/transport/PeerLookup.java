package io.canvass.raft.transport;

import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;

/**
 * Looks up one peer's name, and remembers the last addresses for an outage of the name service. The JVM's stale cache
 * would not do, because it first waits for a lookup that hangs. Runs on the dial loop.
 */
final class PeerLookup {
    /** A lookup may take this fraction of the connect timeout before the last addresses are tried. */
    private static final int PATIENCE_SHARE = 8;

    private final PeerContext context;
    private final String host;
    private List<InetAddress> last = List.of();

    PeerLookup(PeerContext context, String host) {
        this.context = context;
        this.host = host;
    }

    /**
     * Calls back on the dial loop, and only the first call counts. A slow lookup is reported as failed if there are
     * {@link #last} addresses. Its late answer replaces them, so a peer that has moved is found even then.
     */
    void resolve(Consumer<Resolution> then) {
        if (!last.isEmpty()) {
            var _ = context.afterListening(
                    context.config().connectTimeout().toNanos() / PATIENCE_SHARE,
                    () -> then.accept(new Resolution.Failed("The name " + host + " is still being looked up")));
        }
        context.resolver().resolve(host, answer -> context.loop().execute(() -> {
            if (answer instanceof Resolution.Found(List<InetAddress> addresses)) {
                last = addresses;
            }
            then.accept(answer);
        }));
    }

    /** The addresses of the last successful lookup; empty if there was none. */
    List<InetAddress> last() {
        return last;
    }
}
