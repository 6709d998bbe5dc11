package io.canvass.kv.e2e.benchmark;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import io.canvass.client.AsyncCanvassClient;
import io.canvass.client.CanvassClient;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.ZonedCluster;

import static java.util.Objects.requireNonNull;

/** Reads and writes with the Java client and its defaults. etcd gets the generator's gRPC calls instead. */
final class JavaCalls {
    private final Map<CanvassServers, AsyncCanvassClient> clients = new HashMap<>();

    Load.Call get(Store store) {
        return store.servers() instanceof CanvassServers canvass ? get(store, client(canvass)) : store.calls()::get;
    }

    Load.Call put(Store store) {
        return store.servers() instanceof CanvassServers canvass ? put(store, client(canvass)) : store.calls()::put;
    }

    private static Load.Call get(Store store, AsyncCanvassClient client) {
        return _ -> {
            int key = store.calls().anyKey();
            return onLoop(store, client.get(Keys.name(key).toStringUtf8()).thenAccept(found -> Tally.check(
                    found.isPresent() && Keys.isValueOf(key, ByteString.copyFrom(found.get().value())), found)));
        };
    }

    private static Load.Call put(Store store, AsyncCanvassClient client) {
        return _ -> {
            int key = store.calls().anyKey();
            return onLoop(store, client.put(Keys.name(key).toStringUtf8(), Keys.newValue(key).toByteArray()));
        };
    }

    /** A {@link Load} is not thread-safe. */
    private static CompletableFuture<?> onLoop(Store store, CompletableFuture<?> answer) {
        return answer.whenCompleteAsync((_, _) -> {}, store.loop());
    }

    private AsyncCanvassClient client(CanvassServers servers) {
        ZonedCluster cluster = servers.cluster();
        return clients.computeIfAbsent(servers, _ -> CanvassClient.builder()
                .nodes(cluster.nodes().stream().map(NamespacedNode::url).toArray(String[]::new))
                .token(cluster.clients().token())
                .sslContext(requireNonNull(cluster.secured().access().tls()))
                .build()
                .async());
    }
}
