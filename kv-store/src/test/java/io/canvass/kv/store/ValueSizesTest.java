package io.canvass.kv.store;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Put;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ValueSizesTest extends StoreTest {
    private static final Bytes KEY = Bytes.ofUtf8("k");

    @ParameterizedTest
    @ValueSource(ints = {1, RecentKeys.MAX_UNREAD_VALUE_BYTES + 1, RecentKeys.MAX_VALUE_BYTES + 1})
    void theCacheAndTheDiskGiveTheSameSize(int bytes) {
        assertThat(store.valueBytes(KEY)).isZero();
        apply(Command.newBuilder().setPut(Put.newBuilder().setKey(string("k")).setValue(ByteString.copyFrom(new byte[bytes]))).build());
        assertThat(store.valueBytes(KEY)).isEqualTo(bytes);

        crashAndRestart();
        assertThat(store.valueBytes(KEY)).isEqualTo(bytes);
        assertThat(store.getCached(KEY)).isEmpty();

        apply(Command.newBuilder().setDelete(Delete.newBuilder().setKey(string("k"))).build());
        assertThat(store.valueBytes(KEY)).isZero();
    }
}
