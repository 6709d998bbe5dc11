package io.canvass.kv.server.tomcat;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;

import io.canvass.kv.http.request.OpenStreams;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.kv.server.tomcat.connection.BoundedEndpoint;
import io.canvass.kv.server.tomcat.connection.BoundedHttp2;
import io.canvass.kv.server.tomcat.connection.Connection;
import io.canvass.kv.server.tomcat.connection.LeanProcessor;
import io.canvass.kv.server.tomcat.fast.FastPath;
import io.canvass.kv.server.tomcat.fast.LendingEndpoint;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.Adapter;
import org.apache.coyote.Processor;
import org.apache.coyote.UpgradeProtocol;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http2.Http2Protocol;
import org.apache.tomcat.util.modeler.NoDescriptorRegistry;
import org.apache.tomcat.util.modeler.Registry;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends Tomcat's HTTP/1.1 handler to lend connections to the fast path and to disconnect stalled clients. Tomcat creates
 * it by class name.
 */
public final class OpenHttp11Protocol extends Http11NioProtocol implements FastPath.Lender, BoundedEndpoint.Owner {
    /** Tomcat's start time for a request whose first byte has not arrived. */
    private static final long NOT_BEGUN = -1;

    private static final Logger LOG = LoggerFactory.getLogger(OpenHttp11Protocol.class);

    private @Nullable Connector connector;
    private volatile boolean withoutJmx;

    public OpenHttp11Protocol() {
        super(new LendingEndpoint());
    }

    @Override
    public LendingEndpoint lendingEndpoint() {
        return (LendingEndpoint) getEndpoint();
    }

    @Override
    public ClientClock clock() {
        return lendingEndpoint().clock();
    }

    /** Spring Boot adds a protocol with Tomcat's defaults, and customizes it afterwards. */
    @Override
    public void addUpgradeProtocol(UpgradeProtocol protocol) {
        super.addUpgradeProtocol(protocol instanceof Http2Protocol ? new BoundedHttp2(lendingEndpoint()) : protocol);
    }

    /** Must be called before the connector starts. */
    void servedBy(Connector owner) {
        connector = owner;
    }

    @Override
    public void setAdapter(Adapter usual) {
        super.setAdapter(new Http2Requests(Objects.requireNonNull(connector)));
    }

    /**
     * Without a domain, Tomcat does not register each new processor with JMX. It would take a lock for that even while JMX is
     * off, and a burst of requests would queue there.
     */
    @Override
    public @Nullable String getDomain() {
        return withoutJmx ? null : super.getDomain();
    }

    /** Tomcat needs the JMX domain while it initializes, so {@link #getDomain} hides it only afterwards. */
    @Override
    public void init() throws Exception {
        withoutJmx = false;
        super.init();
        withoutJmx = Registry.getRegistry(null) instanceof NoDescriptorRegistry;
    }

    @Override
    protected Processor createProcessor() {
        return new LeanProcessor(this, Objects.requireNonNull(connector));
    }

    /**
     * Shuts down the output of these connections, which makes blocked writes fail. Thread-safe and non-blocking.
     *
     * @param connections servlet connection IDs
     */
    void endOutput(Set<String> connections) {
        for (SocketWrapperBase<NioChannel> connection : getEndpoint().getConnections()) {
            if (connections.contains(connection.getServletConnection(OpenStreams.HTTP_1_1, "").getConnectionId())) {
                try {
                    connection.getSocket().getIOChannel().shutdownOutput();
                } catch (IOException e) {
                    LOG.debug("The client has disconnected", e);
                }
            }
        }
    }

    /**
     * Closes connections whose request headers are still incomplete after the limit. A connection that holds a
     * synchronous HTTP/1.1 processor is always waiting for headers. Thread-safe.
     *
     * @return the number of closed connections
     */
    int endHeadsOlderThan(Duration limit) {
        int ended = 0;
        for (SocketWrapperBase<NioChannel> connection : getEndpoint().getConnections()) {
            if (connection.getCurrentProcessor() instanceof Processor processor && !processor.isAsync() && !processor.isUpgrade()) {
                long began = processor.getRequest().getStartTimeNanos();
                long awaitedNanos = Connection.of(connection).map(open -> open.awaitedHeadersNanos(began)).orElse(0L);
                if (began != NOT_BEGUN && awaitedNanos > limit.toNanos()) {
                    connection.close();
                    ended++;
                }
            }
        }
        return ended;
    }
}
