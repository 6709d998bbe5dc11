package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;

import io.canvass.kv.node.support.tasks.ClientClock;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

/** A read or write has been blocked for long, but Tomcat's poller may be the slow one. Here it never runs. */
class SocketClientTest {
    private final NioEndpoint.NioSocketWrapper socket = mock(NioEndpoint.NioSocketWrapper.class);
    private final SocketChannel client;
    private final SocketChannel node;

    SocketClientTest() throws IOException {
        try (ServerSocketChannel listener = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            client = SocketChannel.open(listener.getLocalAddress());
            node = listener.accept();
        }
        node.configureBlocking(false);
        NioChannel channel = mock(NioChannel.class);
        doReturn(node).when(channel).getIOChannel();
        doReturn(channel).when(socket).getSocket();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        node.close();
    }

    private void disconnectIfBlockedOn(int operation) {
        doReturn(true).when(socket).interestOpsHas(operation);
        new SocketClient(socket, new ClientClock()).disconnectIfBlocked(Duration.ofSeconds(2));
    }

    @Test
    void aClientIsCutOffOnlyWhenTheNodeHasReadAllThatItSent() throws IOException {
        client.write(ByteBuffer.allocate(1));
        await().atMost(Duration.ofMinutes(1)).until(() -> node.socket().getInputStream().available() == 1);

        disconnectIfBlockedOn(SelectionKey.OP_READ);
        assertThat(node.socket().isInputShutdown()).isFalse();

        assertThat(node.read(ByteBuffer.allocate(1))).isOne();
        disconnectIfBlockedOn(SelectionKey.OP_READ);
        assertThat(node.socket().isInputShutdown()).isTrue();
    }

    @Test
    void aClientIsCutOffOnlyWhenItTakesNoMoreOutput() {
        disconnectIfBlockedOn(SelectionKey.OP_WRITE);
        assertThat(node.socket().isOutputShutdown()).isFalse();

        ByteBuffer output = ByteBuffer.allocate(4 << 20);
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            node.write(output.clear());
            disconnectIfBlockedOn(SelectionKey.OP_WRITE);
            return node.socket().isOutputShutdown();
        });
    }
}
