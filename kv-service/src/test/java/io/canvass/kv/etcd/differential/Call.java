package io.canvass.kv.etcd.differential;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;

/**
 * One call, over gRPC or JSON.
 *
 * @param requests more than one only on a gRPC stream
 * @param post empty for gRPC
 */
record Call(MethodDescriptor<?, ?> method, List<Message> requests, Optional<Post> post) {
    private static final int SHOWN_CHARACTERS = 4000;

    record Post(String path, String body) {}

    static Call grpc(MethodDescriptor<?, ?> method, Message... requests) {
        return new Call(method, List.of(requests), Optional.empty());
    }

    static Call json(MethodDescriptor<?, ?> method, Message request, Random random) {
        String path = (random.nextInt(4) == 0 ? "/v3beta/" : "/v3/") + path(method, random);
        return new Call(method, List.of(request), Optional.of(new Post(path, Json.anyFormOf(request, random).toString())));
    }

    String name() {
        return Objects.requireNonNull(method.getBareMethodName());
    }

    @Override
    public String toString() {
        return shortened(post.map(json -> "POST " + json.path() + " " + json.body())
                .orElseGet(() -> "gRPC " + name() + " " + requests.stream().map(Json::of).toList()));
    }

    static String shortened(Object value) {
        String text = value.toString();
        return text.length() <= SHOWN_CHARACTERS ? text : text.substring(0, SHOWN_CHARACTERS) + "…";
    }

    private static String path(MethodDescriptor<?, ?> method, Random random) {
        String[] parts = method.getFullMethodName().toLowerCase(Locale.ROOT).split("[./]", -1);
        String path = parts[1] + "/" + parts[2].replaceFirst("^lease", "");
        return switch (path) {
            case "kv/compact" -> "kv/compaction";
            case "watch/watch" -> "watch";
            case "lease/revoke", "lease/timetolive", "lease/leases" -> random.nextBoolean() ? path : "kv/" + path;
            default -> path;
        };
    }
}
