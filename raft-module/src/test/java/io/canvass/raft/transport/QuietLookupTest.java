package io.canvass.raft.transport;

import java.io.ByteArrayOutputStream;
import java.net.UnknownHostException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;

import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.transport.SlowNameServerTest.ECHO;
import static io.canvass.raft.transport.SlowNameServerTest.FRAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class QuietLookupTest {
    private final AtomicBoolean known = new AtomicBoolean();
    private final HostResolver names = host -> {
        if (!known.get()) {
            throw new UnknownHostException(host);
        }
        return List.of(TestNode.LOOPBACK);
    };

    @Test
    void anUnknownNameIsReportedOnlyToTheCallerAndIsLookedUpAgain() {
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(logged, new SimpleFormatter());
        Logger grpc = Logger.getLogger("io.grpc");
        try (TestNode node = TestNode.start("n2", List.of(SlowNameServerTest.echo(new AtomicBoolean())))) {
            String address = "stopped.example:" + node.port();
            ManagedChannel channel = NodeChannels.towards(address, InsecureChannelCredentials.create(), names).build();
            grpc.addHandler(handler);
            try {
                assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(channel, ECHO, CallOptions.DEFAULT, FRAME))
                        .hasMessageStartingWith("UNAVAILABLE: The name stopped.example");
                known.set(true);
                CallOptions patient = CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(1, TimeUnit.MINUTES);
                assertThat(ClientCalls.blockingUnaryCall(channel, ECHO, patient, FRAME)).isEqualTo(FRAME);
            } finally {
                grpc.removeHandler(handler);
                channel.shutdownNow();
            }
        }
        handler.flush();
        assertThat(logged.toString(Charset.defaultCharset())).doesNotContain("stopped.example", "Failed to resolve");
    }
}
