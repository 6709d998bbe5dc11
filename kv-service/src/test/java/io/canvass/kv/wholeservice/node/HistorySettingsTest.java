package io.canvass.kv.wholeservice.node;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutRequest;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The limit in bytes on a whole node. */
@Tag("full")
class HistorySettingsTest {
    @Test
    void aConfiguredSizeShortensAConfiguredRetentionWhateverTheInterval() throws Exception {
        try (EtcdNode node = EtcdNode.start(
                "--kv.history.max-age=30d", "--kv.history.max-size=1MB", "--kv.history.interval=1h")) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("a")).setValue(ByteString.copyFrom(new byte[100_000])).build();
            for (int i = 0; i < 30; i++) {
                assertThat(KVGrpc.newBlockingStub(node.channel()).put(put).hasHeader()).isTrue();
            }
            KvStore store = node.bean(KvStore.class);

            await().until(() -> store.revision() - store.compactRevision() <= 10);
            assertThat(gauge(node, "kv.store.history")).isBetween(900_000.0, 1_048_576.0);
            assertThat(gauge(node, "kv.store.history.limit")).isEqualTo(1 << 20);
        }
    }

    @Test
    void aRetentionThatIsConfiguredToItsDefaultHasNoLimitInBytes() throws Exception {
        try (EtcdNode node = EtcdNode.start("--kv.history.max-age=1h")) {
            assertThat(gauge(node, "kv.store.history.limit")).isInfinite();
        }
    }

    private static double gauge(EtcdNode node, String name) {
        return node.bean(MeterRegistry.class).get(name).gauge().value();
    }
}
