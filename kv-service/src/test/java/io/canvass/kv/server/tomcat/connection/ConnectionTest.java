package io.canvass.kv.server.tomcat.connection;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class ConnectionTest {
    /** Leaves input in the socket, as Tomcat does while the process is paused. */
    private static final class PausedEndpoint extends BoundedEndpoint {
        private final CompletableFuture<Connection> readable = new CompletableFuture<>();
        private volatile boolean lent;

        @Override
        protected boolean isLent(SocketWrapperBase<NioChannel> wrapper) {
            return lent;
        }

        @Override
        public boolean processSocket(SocketWrapperBase<NioChannel> wrapper, SocketEvent event, boolean dispatch) {
            Connection.of(wrapper).ifPresent(readable::complete);
            return true;
        }
    }

    private final PausedEndpoint endpoint = new PausedEndpoint();
    private final Socket client = new Socket();

    @BeforeEach
    void connect() throws Exception {
        Http11NioProtocol protocol = new Http11NioProtocol(endpoint);
        protocol.setAddress(InetAddress.getLoopbackAddress());
        protocol.setPort(0);
        endpoint.start();
        client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoint.getLocalPort()));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        endpoint.stop();
    }

    @Test
    void aConnectionWithUnreadInputIsNotIdle() throws Exception {
        Clients.send(client, "G");
        Connection connection = endpoint.readable.get();
        assertThat(connection.closeIfIdle()).as("closed with input").isFalse();

        assertThat(connection.channel().read(ByteBuffer.allocate(1))).isOne();
        assertThat(connection.closeIfIdle()).as("closed without input").isTrue();
        assertThat(Clients.readToEnd(client)).isZero();
    }

    /** The turn of an earlier request can list it as idle after its next request has arrived. */
    @Test
    void aLentConnectionIsNotIdle() throws Exception {
        Clients.send(client, "G");
        Connection connection = endpoint.readable.get();
        assertThat(connection.channel().read(ByteBuffer.allocate(1))).isOne();
        endpoint.lent = true;
        assertThat(connection.closeIfIdle()).isFalse();
    }

    @Test
    void theEndOfTheInputEndsTheDiscardingOfABody() throws Exception {
        client.shutdownOutput();
        UnreadBody body = new UnreadBody(1, System.nanoTime() + TimeUnit.HOURS.toNanos(1), UnreadBody.Then.KEEP_ALIVE);
        assertThat(body.discard(endpoint.readable.get().wrapper(), endpoint.clock()))
                .as("the connection stays open").isFalse();
    }
}
