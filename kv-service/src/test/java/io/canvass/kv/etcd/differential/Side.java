package io.canvass.kv.etcd.differential;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** One of the two servers. Its replies are JSON trees, whichever way they came. */
final class Side implements AutoCloseable {
    /** The field of a call's last reply, which has the gRPC or HTTP status. */
    static final String END = "end";
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final String name;
    private final int port;
    private final Consumer<JsonNode> fault;
    private final ManagedChannel channel;
    private final Set<Thread> posting = ConcurrentHashMap.newKeySet();

    /** @param fault may change each reply */
    Side(String name, int port, Consumer<JsonNode> fault) {
        this.name = name;
        this.port = port;
        this.fault = fault;
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Sends the requests and half-closes, without waiting. */
    Replies start(Call call) {
        if (call.post().isPresent()) {
            return new Posted(call.post().get());
        }
        Stream stream = open(call.method());
        call.requests().forEach(stream::send);
        stream.call.halfClose();
        return stream;
    }

    Stream open(MethodDescriptor<?, ?> method) {
        return new Stream(method);
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        posting.forEach(Thread::interrupt);
    }

    /** The replies to one call. */
    abstract class Replies {
        final BlockingQueue<JsonNode> queue = new LinkedBlockingQueue<>();

        abstract void cancel();

        JsonNode next() {
            try {
                JsonNode reply = queue.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                if (reply == null) {
                    throw new AssertionError(name + " sent nothing for " + PATIENCE);
                }
                fault.accept(reply);
                return reply;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        /** All remaining replies, and then the status. */
        ArrayNode all() {
            ArrayNode replies = Json.NODES.arrayNode();
            JsonNode reply;
            do {
                reply = next();
                replies.add(reply);
            } while (!reply.has(END));
            return replies;
        }

        void end(String status) {
            queue.add(Json.NODES.objectNode().put(END, status));
        }
    }

    /** A gRPC call. */
    final class Stream extends Replies {
        private final ClientCall<Message, Message> call;

        @SuppressWarnings("unchecked") // Every request and response of this API is a message.
        private Stream(MethodDescriptor<?, ?> method) {
            call = channel.newCall((MethodDescriptor<Message, Message>) method, CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {
                @Override
                public void onMessage(Message message) {
                    queue.add(Json.of(message));
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    end(status.isOk() ? "OK" : status.getCode() + " " + status.getDescription());
                }
            }, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        void send(Message request) {
            call.sendMessage(request);
        }

        @Override
        void cancel() {
            call.cancel("done", null);
        }
    }

    /** A call of the JSON gateway. Each line of the response is a reply. The JDK's newer client cannot read etcd's trailers. */
    private final class Posted extends Replies {
        private final Thread thread;

        Posted(Call.Post post) {
            thread = Thread.startVirtualThread(() -> {
                posting.add(Thread.currentThread());
                try {
                    end(exchange(post));
                } catch (IOException | RuntimeException e) {
                    end(name + " failed: " + e);
                } finally {
                    posting.remove(Thread.currentThread());
                }
            });
        }

        /** The interrupt closes the socket. */
        @Override
        void cancel() {
            thread.interrupt();
        }

        private String exchange(Call.Post post) throws IOException {
            HttpURLConnection http = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + post.path()).toURL().openConnection();
            http.setDoOutput(true);
            http.getOutputStream().write(post.body().getBytes(StandardCharsets.UTF_8));
            InputStream body = http.getResponseCode() == HttpURLConnection.HTTP_OK ? http.getInputStream() : http.getErrorStream();
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
                lines.lines().forEach(line -> queue.add(JsonMapper.shared().readValue(line, ObjectNode.class)));
            }
            return "HTTP " + http.getResponseCode() + " " + http.getContentType();
        }
    }
}
