package io.canvass.raft.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.raft.core.Configuration.Member;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Calls to additional services when name lookups are slow or their results change. No test with real processes has an
 * outage of DNS.
 */
@Tag("full")
class SlowNameServerTest {
    static final Frame FRAME = MessageEncoder.encode(3, Messages.voteRequest(TestNode.key("n2")));
    private static final CallOptions PATIENT = CallOptions.DEFAULT.withWaitForReady();
    static final MethodDescriptor<Frame, Frame> ECHO = FrameMarshaller.EXCHANGE.toBuilder()
            .setFullMethodName("test.Echo/Echo")
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();

    static BindableService echo(AtomicBoolean failing) {
        return () -> ServerServiceDefinition.builder("test.Echo")
                .addMethod(ECHO, ServerCalls.<Frame, Frame>asyncUnaryCall((request, response) -> {
                    if (failing.get()) {
                        response.onError(Status.INTERNAL.withDescription("Panic! This is a bug!").asRuntimeException());
                        return;
                    }
                    response.onNext(request);
                    response.onCompleted();
                }))
                .build();
    }

    private static Member named(TestNode node) {
        return new Member(node.key, node.key.nodeId() + ".example:" + node.port());
    }

    @Test
    void memberIsReachableAgainAfterAllLookupsHung() throws Exception {
        CountDownLatch recovered = new CountDownLatch(1);
        HostResolver hanging = host -> {
            try {
                recovered.await();
            } catch (InterruptedException e) {
                throw new UnknownHostException(host);
            }
            return List.of(TestNode.LOOPBACK);
        };
        try (TestNode two = TestNode.start("n2", List.of(echo(new AtomicBoolean())));
                TestNode one = TestNode.start("n1", hanging)) {
            List<Member> members = new ArrayList<>(List.of(named(two)));
            for (int i = 3; i < 60; i++) {
                members.add(new Member(TestNode.key("n" + i), "n" + i + ".example:1"));
            }
            one.dial(members.toArray(Member[]::new));
            await().until(() -> one.transport.peers().size() == members.size());
            Future<Frame> answer = ClientCalls.futureUnaryCall(one.transport.channelTo("n2").newCall(ECHO, PATIENT), FRAME);
            recovered.countDown();
            assertThat(answer.get(1, TimeUnit.MINUTES)).isEqualTo(FRAME);
        }
    }

    @Test
    void aMemberIsReachedAtItsNewAddressWithoutARestart() {
        AtomicReference<InetAddress> address = new AtomicReference<>(TestNode.LOOPBACK);
        TestNode before = TestNode.start("n2", List.of(echo(new AtomicBoolean())));
        int port = before.port();
        try (TestNode one = TestNode.start("n1", host -> List.of(address.get()))) {
            one.dial(named(before));
            one.awaitConnectedTo(before);
            assertThat(ClientCalls.blockingUnaryCall(one.transport.channelTo("n2"), ECHO, PATIENT, FRAME)).isEqualTo(FRAME);
            before.close();
            TransportConfig elsewhere = TransportConfig.of(TestNode.CLUSTER, before.key, "127.0.0.2", port);
            try (TestNode after = TestNode.start(elsewhere, List.of(echo(new AtomicBoolean())))) {
                address.set(InetAddress.ofLiteral("127.0.0.2"));
                one.awaitConnectedTo(after);
                assertThat(ClientCalls.blockingUnaryCall(one.transport.channelTo("n2"), ECHO, PATIENT, FRAME))
                        .isEqualTo(FRAME);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberIsReachedAgainWhileLookupsFailOrHang(boolean hanging) {
        AtomicBoolean outage = new AtomicBoolean();
        HostResolver names = host -> {
            if (!outage.get()) {
                return List.of(TestNode.LOOPBACK);
            }
            while (hanging && !Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            throw new UnknownHostException(host);
        };
        TransportConfig config = TestNode.config("n2", Ports.next());
        try (TestNode one = TestNode.start("n1", names)) {
            try (TestNode before = TestNode.start(config)) {
                one.dial(named(before));
                one.awaitConnectedTo(before);
                outage.set(true);
            }
            await().until(() -> one.detail("n2").contains("The name n2.example"));
            try (TestNode after = TestNode.start(config, List.of(echo(new AtomicBoolean())))) {
                one.awaitConnectedTo(after);
                assertThat(ClientCalls.blockingUnaryCall(one.transport.channelTo("n2"), ECHO, PATIENT, FRAME))
                        .isEqualTo(FRAME);
            }
        }
    }

    @Test
    void aMovedMemberIsFoundAlthoughEveryLookupIsSlow() {
        AtomicReference<InetAddress> address = new AtomicReference<>(TestNode.LOOPBACK);
        HostResolver slow = _ -> {
            LockSupport.parkNanos(TransportConfig.DEFAULT_CONNECT_TIMEOUT.toNanos() / 4);
            return List.of(address.get());
        };
        int port = Ports.next();
        try (TestNode one = TestNode.start("n1", slow)) {
            try (TestNode before = TestNode.start(TestNode.config("n2", port))) {
                one.dial(named(before));
                one.awaitConnectedTo(before);
            }
            await().until(() -> !one.isConnectedTo("n2"));
            address.set(InetAddress.ofLiteral("127.0.0.2"));
            TransportConfig elsewhere = TransportConfig.of(TestNode.CLUSTER, TestNode.key("n2"), "127.0.0.2", port);
            try (TestNode after = TestNode.start(elsewhere)) {
                one.awaitConnectedTo(after);
            }
        }
    }

    @Test
    void permanentlyFailedChannelIsReplaced() {
        AtomicBoolean failing = new AtomicBoolean(true);
        try (TestNode two = TestNode.start("n2", List.of(echo(failing)));
                TestNode one = TestNode.start("n1")) {
            one.dial(two.member());
            one.awaitConnectedTo(two);
            Channel broken = one.transport.channelTo("n2");
            assertThat(one.transport.channelTo("n2")).isSameAs(broken);
            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(broken, ECHO, PATIENT, FRAME))
                    .isInstanceOf(StatusRuntimeException.class);
            failing.set(false);
            Channel next = one.transport.channelTo("n2");
            assertThat(next).isNotSameAs(broken);
            assertThat(ClientCalls.blockingUnaryCall(next, ECHO, PATIENT, FRAME)).isEqualTo(FRAME);
        }
    }
}
