package io.canvass.raft.transport;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.canvass.proto.raft.v1.Frame;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer.ServerCallInfo;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Counting of connections that close without making a call. */
class CallWatchTest {
    private static final SocketAddress CALLER = new InetSocketAddress(TestNode.LOOPBACK, 4711);
    private static final Attributes CONNECTION =
            Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, CALLER).build();

    private final Refusals refusals = new Refusals();
    private final CallWatch calls = new CallWatch(refusals);

    private long counted() {
        return refusals.snapshot().getOrDefault("no_call", -1L);
    }

    @Test
    void aConnectionThatMadeACallIsNotCounted() {
        calls.greeted(CALLER);
        calls.calls().newServerStreamTracer("raft", new Metadata()).serverCallStarted(new Call());
        calls.gone(CALLER);
        assertThat(counted()).isZero();
    }

    /** Such connections are normal while a new cluster starts. */
    @Test
    void connectionWithoutACallLogsNoWarning() {
        Logger logger = (Logger) LoggerFactory.getLogger(Refusals.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            calls.greeted(CALLER);
            calls.gone(CALLER);
            refusals.count(RefusalReason.MALFORMED_FRAME, "kv-2", "A frame");
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list).filteredOn(line -> line.getLevel() == Level.WARN)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("MALFORMED_FRAME");
    }

    @Test
    void connectionWithoutACallIsCountedOnce() {
        calls.greeted(CALLER);
        calls.gone(CALLER);
        calls.gone(CALLER);
        assertThat(counted()).isEqualTo(1);
    }

    @Test
    void aConnectionThatWasRefusedForItsFirstBytesIsNotCountedAgain() {
        calls.gone(CALLER);
        assertThat(counted()).isZero();
    }

    private static final class Call extends ServerCallInfo<Frame, Frame> {
        @Override
        public MethodDescriptor<Frame, Frame> getMethodDescriptor() {
            return FrameMarshaller.EXCHANGE;
        }

        @Override
        public Attributes getAttributes() {
            return CONNECTION;
        }

        @Override
        public String getAuthority() {
            return "n1";
        }
    }
}
