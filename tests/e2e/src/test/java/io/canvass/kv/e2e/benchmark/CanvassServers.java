package io.canvass.kv.e2e.benchmark;

import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.DelayedLinks;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.grpc.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

/** Canvass with an application's token. Its REST API is {@code /v1}. */
record CanvassServers(String name, ZonedCluster cluster) implements Servers {
    CanvassServers {
        Http.Reply tool = cluster.nodes().getFirst()
                .send("PUT", "/v1/auth/certificates/tool", "{\"certificate\":\"subject:" + EtcdTool.SUBJECT + "\",\"roles\":[\"app\"]}");
        assertThat(tool.isSuccess()).as("%s", tool).isTrue();
    }

    @Override
    public List<NamespacedNode> nodes() {
        return cluster.nodes();
    }

    @Override
    public DelayedLinks links() {
        return cluster.links();
    }

    @Override
    public void start(NamespacedNode node) {
        cluster.start(node);
    }

    @Override
    public void replace(NamespacedNode follower, Store store) {
        cluster.wipe(follower);
        cluster.start(follower);
        String path = "/v1/cluster/members/" + follower.id() + "/replace";
        ZonedCluster.until("the replacement", () -> cluster.after(follower).send("POST", path, "").isSuccess());
    }

    @Override
    public void startAll() {
        nodes().stream().filter(node -> !node.isRunning()).forEach(cluster::start);
        cluster.awaitWhole();
    }

    @Override
    public Credentials logIn(Channel node) {
        return new Credentials(cluster.clients().token(), cluster.secured().access().token());
    }

    @Override
    public SslContextBuilder withCertificate(SslContextBuilder client) {
        return client;
    }

    @Override
    public CompletableFuture<?> importKeys(Store store, int turn) {
        String lines = IntStream.range(0, Keys.FEWEST).map(Keys::loadedAt)
                .mapToObj(key -> "{\"key\":\"" + Keys.name(key).toStringUtf8() + "\",\"value64\":\""
                        + Base64.getEncoder().encodeToString(Keys.newValue(key).toByteArray()) + "\"}\n")
                .collect(joining());
        RestCalls.Request request =
                new RestCalls.Request(HttpMethod.POST, "/v1/import", ByteString.copyFromUtf8(lines), "application/x-ndjson");
        return store.rest().send(turn, request).thenApply(ByteString::toStringUtf8)
                .thenAccept(body -> Tally.check(body.contains("\"imported\":" + Keys.FEWEST + ","), body));
    }

    @Override
    public int restPort() {
        return NamespacedNode.HTTP_PORT;
    }

    @Override
    public String authorization(String token) {
        return "Bearer " + token;
    }

    @Override
    public RestCalls.Request restRead(ByteString key) {
        return new RestCalls.Request(HttpMethod.GET, "/v1/kv/" + key.toStringUtf8(), ByteString.EMPTY);
    }

    @Override
    public RestCalls.Request restWrite(ByteString key, ByteString value) {
        return new RestCalls.Request(HttpMethod.PUT, "/v1/kv/" + key.toStringUtf8(), value);
    }

    @Override
    public ByteString restValue(ByteString body) {
        return body;
    }
}
