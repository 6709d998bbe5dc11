package io.canvass.kv.etcd.server;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutResponse;
import io.canvass.proto.etcd.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.canvass.kv.etcd.server.Clients.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The sizes and forms of messages that gRPC clients may send. */
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
@Tag("full")
class GrpcRequestsTest {
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    };

    private final EtcdNode node = EtcdNode.shared();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());

    private Status send(String method, byte[]... messages) {
        CompletableFuture<Status> end = new CompletableFuture<>();
        ClientCall<byte[], byte[]> call = node.channel().newCall(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setFullMethodName("etcdserverpb." + method)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .build(),
                CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                end.complete(status);
            }
        }, new Metadata());
        call.request(1);
        Arrays.stream(messages).forEach(call::sendMessage);
        call.halfClose();
        return end.join();
    }

    private long count(String key) {
        return kv.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setCountOnly(true).build()).getCount();
    }

    @Test
    void aWriteMayHaveExactlyOneAndAHalfMebibytes() {
        int overhead = put("grpc/edge", 100_000).getSerializedSize() - 100_000;

        assertThatThrownBy(() -> kv.put(put("grpc/edge", (1536 << 10) - overhead + 1)))
                .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
        assertThatThrownBy(() -> kv.put(put("grpc/edge", (2048 << 10) - overhead + 1)))
                .hasMessage("RESOURCE_EXHAUSTED: grpc: received message larger than max (2097153 vs. 2097152)");
        assertThat(count("grpc/edge")).isZero();

        kv.put(put("grpc/edge", (1536 << 10) - overhead));
        assertThat(count("grpc/edge")).isOne();
    }

    @Test
    void aCompressedRequestHasTheSameLimits() {
        kv.withCompression("gzip").put(put("grpc/gzip", 100_000));

        assertThatThrownBy(() -> kv.withCompression("gzip").put(put("grpc/bomb", 3 << 20))).hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThat(List.of(count("grpc/gzip"), count("grpc/bomb"))).containsExactly(1L, 0L);
    }

    @Test
    void malformedRequestsAreInvalidAndLogNothing(CapturedOutput log) {
        byte[] valid = put("grpc/twice", 1).toByteArray();
        byte[] groups = new byte[100_000];
        Arrays.fill(groups, (byte) 0x7b);

        assertThat(List.of(
                        send("KV/Put", new byte[] {0x12, -1, -1, -1, -1, 7}), send("KV/Put", groups), send("KV/Txn", groups),
                        send("KV/Txn", new byte[] {0x12, 5, 0x22}), send("Watch/Watch", new byte[] {0x0a, 9}), send("KV/Put")))
                .allMatch(status -> status.getCode() == Status.Code.INVALID_ARGUMENT);
        assertThat(send("KV/Put", valid, valid).isOk()).isFalse();
        assertThat(count("grpc/twice")).isZero();
        assertThat(log.getAll()).doesNotContain("\tat io.grpc.", "\tat io.canvass.kv.etcd.", "failed unexpectedly");
    }

    @Test
    void aTransactionThatIsTooDeepOrTooWideIsRefused() {
        ByteString deep = ByteString.EMPTY;
        for (int level = 0; level < 1000; level++) {
            deep = field(2, field(4, deep));
        }
        byte[] wide = new byte[1_500_000];
        for (int i = 0; i < wide.length; i += 2) {
            wide[i] = 0x0a;
        }

        assertThat(List.of(send("KV/Txn", deep.toByteArray()), send("KV/Txn", wide)))
                .extracting(Status::getDescription)
                .containsOnly("etcdserver: too many operations in txn request");
    }

    private static ByteString field(int number, ByteString content) {
        return UnknownFieldSet.newBuilder()
                .addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build())
                .build()
                .toByteString();
    }

    @Test
    void largeAndSmallRequestsInterleaveOnOneConnection() throws Exception {
        KVGrpc.KVFutureStub async = KVGrpc.newFutureStub(node.channel());

        List<? extends Future<PutResponse>> puts =
                IntStream.range(0, 60).mapToObj(i -> async.put(put("grpc/mixed", i % 5 == 0 ? 400_000 : i))).toList();

        for (Future<PutResponse> each : puts) {
            assertThat(each.get().getHeader().getRevision()).isPositive();
        }
    }

    @Test
    void aMissingMethodNamesItsReplacement() {
        assertThat(send("Cluster/MemberAdd", new byte[0]).getDescription()).contains("kvctl member add");
        assertThat(send("Nothing/Here", new byte[0]).getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    }
}
