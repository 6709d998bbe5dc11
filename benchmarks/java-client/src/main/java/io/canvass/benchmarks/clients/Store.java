package io.canvass.benchmarks.clients;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.canvass.client.CanvassClient;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;

/** A blocking client with its default settings. Thread-safe. */
interface Store {
    /** Returns the revision of the write. */
    long put(String key, byte[] value) throws Exception;

    /** Returns the length of the value, or -1 if the key is missing. */
    int get(String key) throws Exception;

    static Store canvass(List<URI> nodes) {
        CanvassClient client = CanvassClient.of(nodes.stream().map(URI::toString).toArray(String[]::new));
        return new Store() {
            @Override
            public long put(String key, byte[] value) {
                return client.put(key, value).revision();
            }

            @Override
            public int get(String key) {
                return client.get(key).map(entry -> entry.value().length).orElse(-1);
            }
        };
    }

    static Store jetcd(List<URI> nodes) {
        KV client = Client.builder().endpoints(nodes).build().getKVClient();
        return new Store() {
            @Override
            public long put(String key, byte[] value) throws Exception {
                return client.put(ByteSequence.from(key, StandardCharsets.UTF_8), ByteSequence.from(value))
                        .get(10, TimeUnit.SECONDS).getHeader().getRevision();
            }

            @Override
            public int get(String key) throws Exception {
                var found = client.get(ByteSequence.from(key, StandardCharsets.UTF_8)).get(10, TimeUnit.SECONDS).getKvs();
                return found.isEmpty() ? -1 : found.getFirst().getValue().size();
            }
        };
    }
}
