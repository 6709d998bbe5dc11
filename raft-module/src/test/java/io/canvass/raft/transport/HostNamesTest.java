package io.canvass.raft.transport;

import java.net.InetAddress;
import java.util.List;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.raft.core.Configuration.Member;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Names that resolve but are not valid DNS host names, such as container names with an underscore. */
@Tag("full")
class HostNamesTest {
    private static final Frame FRAME = MessageEncoder.encode(3, Messages.voteRequest(TestNode.key("n2")));
    private static final CallOptions PATIENT = CallOptions.DEFAULT.withWaitForReady();
    private static final MethodDescriptor<Frame, Frame> ECHO = FrameMarshaller.EXCHANGE.toBuilder()
            .setFullMethodName("test.Echo/Echo")
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();

    private static BindableService echo() {
        return () -> ServerServiceDefinition.builder("test.Echo")
                .addMethod(ECHO, ServerCalls.<Frame, Frame>asyncUnaryCall((request, response) -> {
                    response.onNext(request);
                    response.onCompleted();
                }))
                .build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv_1", "_kv-1_", "project_kv_1.network_name", "kv-1.example.net.", "kv-", "KV", "[::ffff:127.0.0.1]"})
    void memberAndItsServicesAreReachable(String host) {
        // Like the system resolver, return an address that carries its host name.
        HostResolver resolver = name -> List.of(InetAddress.getByAddress(name, TestNode.LOOPBACK.getAddress()));
        TestAuthority authority = new TestAuthority("ours");
        reach(host, resolver, PeerSecurity.plain(), PeerSecurity.plain());
        reach(host, resolver, tls(authority, "n1"), tls(authority, "n2"));
    }

    static PeerSecurity tls(TestAuthority authority, String id) {
        PeerIdentity identity = new PeerIdentity(List.of(PeerIdentity.DEFAULT_FORM));
        return new PeerTls(PeerTls.Mode.REQUIRE, identity, TestAuthority.material(authority.issue(id), authority));
    }

    private static void reach(String host, HostResolver resolver, PeerSecurity first, PeerSecurity second) {
        try (TestNode two = TestNode.start("n2", second, echo()); TestNode one = TestNode.start("n1", first, resolver)) {
            two.dial(one.member());
            one.dial(new Member(two.key, host + ":" + two.port()));
            one.awaitConnectedTo(two);
            assertThat(ClientCalls.blockingUnaryCall(one.transport.channelTo("n2"), ECHO, PATIENT, FRAME)).isEqualTo(FRAME);
            ManagedChannel outside = NodeChannels.towards(host + ":" + two.port(), first.towardsAnyNode(), resolver)
                    .build();
            try {
                assertThat(ClientCalls.blockingUnaryCall(outside, ECHO, PATIENT, FRAME)).isEqualTo(FRAME);
            } finally {
                outside.shutdownNow();
            }
        }
    }
}
