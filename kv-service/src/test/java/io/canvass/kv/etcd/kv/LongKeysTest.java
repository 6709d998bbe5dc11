package io.canvass.kv.etcd.kv;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseTimeToLiveRequest;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.PutRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Keys of the greatest length, which differ only at their ends. */
@Tag("full")
class LongKeysTest {
    private static final int LONGEST = 32 << 10;

    private final EtcdNode node = EtcdNode.shared();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel()).withDeadlineAfter(2, TimeUnit.MINUTES);
    private final Wire http = new Wire(URI.create(node.httpUrl()).getPort());
    private final String prefix = UUID.randomUUID() + "/";

    private String key(int number) {
        return prefix + "k".repeat(LONGEST - prefix.length() - 5) + "%03d/x".formatted(number);
    }

    private List<String> fill(int count, long lease) {
        List<String> keys = IntStream.range(0, count).mapToObj(this::key).toList();
        keys.forEach(key -> kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build()));
        return keys;
    }

    private List<String> pages(String target, String list) {
        List<String> all = new ArrayList<>();
        String cursor = "";
        do {
            Wire.Reply page = http.get(target + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            assertThat(page.status()).as(page::text).isEqualTo(200);
            page.json().path(list).forEach(item -> all.add(item.isString() ? item.asString() : item.path("key").asString()));
            cursor = page.json().path("next").asString("");
        } while (!cursor.isEmpty() && all.size() < 100);
        return all;
    }

    @Test
    void pagesOfKeysFoldersAndLeasesContinueAfterThem() {
        long lease = LeaseGrpc.newBlockingStub(node.channel()).leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
        List<String> keys = fill(40, lease);
        String id = http.get("/v1/kv?limit=1&prefix=" + prefix).json().at("/items/0/lease").asString();

        assertThat(pages("/v1/kv?prefix=" + prefix, "items")).isEqualTo(keys);
        assertThat(pages("/v1/kv?limit=7&reverse=true&prefix=" + prefix, "items")).isEqualTo(keys.reversed());
        assertThat(pages("/v1/kv?limit=7&separator=/&prefix=" + prefix, "folders")).map(folder -> folder + "x").isEqualTo(keys);
        assertThat(pages("/v1/leases/" + id + "?keys=true", "keys")).isEqualTo(keys);
        assertThat(LeaseGrpc.newBlockingStub(node.channel())
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build()).getKeysCount()).isEqualTo(40);
        assertThat(http.delete("/v1/leases/" + id).status()).isLessThan(300);
    }

    @Test
    void anExportWithThemIsImportedAgain() {
        List<String> keys = fill(3, 0);
        String export = http.get("/v1/export?prefix=" + prefix).text();
        assertThat(http.delete("/v1/kv?prefix=" + prefix).json().path("deleted").asInt()).isEqualTo(3);

        assertThat(http.post("/v1/import", "application/x-ndjson", export).status()).isEqualTo(200);

        assertThat(pages("/v1/kv?prefix=" + prefix, "items")).isEqualTo(keys);
    }

    @Test
    void oneLogEntryTouchesALimitedSizeOfKeys() {
        fill(321, 0);
        String range = "{\"then\":[{\"%s\":{\"prefix\":\"" + prefix + "\"%s}}]}";

        assertThat(http.json("/v1/txn", range.formatted("delete", "")).status()).isEqualTo(413);
        assertThat(http.json("/v1/txn", range.formatted("range", ",\"countOnly\":true")).status()).isEqualTo(413);
        assertThat(http.delete("/v1/kv?partial=true&prefix=" + prefix).text()).contains("\"deleted\":320", "\"more\":true");
    }

    @Test
    void aLongerKeyAndALongLockNameAreRefused() {
        assertThatThrownBy(() -> kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key(0) + "x")).build()))
                .hasMessageContaining("INVALID_ARGUMENT: canvass: The key is 32769 bytes long, but at most 32768");
        assertThatThrownBy(() -> LockGrpc.newBlockingStub(node.channel()).withDeadlineAfter(1, TimeUnit.MINUTES)
                        .lock(LockRequest.newBuilder().setName(ByteString.copyFrom(new byte[1025])).build()))
                .hasMessageContaining("INVALID_ARGUMENT: canvass: The name is 1025 bytes long");
    }
}
