package io.canvass.kv.e2e.benchmark;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.DelayedLinks;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.grpc.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;

/** The nodes of a store, and all that differs between Canvass and etcd. */
interface Servers {
    record Credentials(String token, String adminToken) {}

    String name();

    List<NamespacedNode> nodes();

    DelayedLinks links();

    /** Does not wait. */
    void start(NamespacedNode node);

    /** Kills a follower, and starts it with an empty disk as a new member. Does not wait for it. */
    void replace(NamespacedNode follower, Store store);

    /** Starts the nodes that are not running, and waits until they listen. */
    void startAll();

    /** @param node a connection without a token */
    Credentials logIn(Channel node);

    /** Adds a certificate, if the store requires one even of a client with a token. */
    SslContextBuilder withCertificate(SslContextBuilder client);

    /** Overwrites the first {@link Keys#FEWEST} keys that were loaded, in the store's way for many keys. */
    CompletableFuture<?> importKeys(Store store, int turn);

    int restPort();

    /** The value of the HTTP header. */
    String authorization(String token);

    RestCalls.Request restRead(ByteString key);

    RestCalls.Request restWrite(ByteString key, ByteString value);

    /** The value in the response to a read. */
    ByteString restValue(ByteString body);
}
