package io.canvass.kv.node.maintenance.backup;

import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.support.etcd.RealEtcd;
import io.canvass.proto.etcd.KeyValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** etcd's {@code snapshot status} runs bbolt's check of all pages, and then reads every row. */
@Tag("full")
class BoltWriterTest {
    /** Each row fills a leaf. The counts are those around which a tree gets another branch or level. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 101, 102, 103, 202, 10_102})
    void bboltFindsEveryRowAndNoFault(int leaves, @TempDir Path folder) throws Exception {
        Path file = folder.resolve("db");
        KeyValue.Builder row = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[16 << 10]));
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(new BoltWriter(_ -> {}).finish());
            BoltWriter writer = new BoltWriter(out::write);
            for (int i = 1; i <= leaves; i++) {
                byte[] revision = ByteBuffer.allocate(17).putLong(i).put((byte) '_').array();
                writer.put(revision, row.setKey(ByteString.copyFrom(revision)).build().toByteArray());
            }
            writer.endBucket("key");
            writer.endBucket("meta");
            byte[] start = writer.finish();
            out.seek(0);
            out.write(start);

            assertThat(RealEtcd.snapshot("status", file.toString(), "-w=json"))
                    .contains("\"revision\":%d,\"totalKey\":%d,\"totalSize\":%d".formatted(leaves, leaves, out.length()));
        }
    }
}
