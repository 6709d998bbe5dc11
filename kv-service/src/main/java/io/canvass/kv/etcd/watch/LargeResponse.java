package io.canvass.kv.etcd.watch;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import io.canvass.kv.etcd.call.PagedResponse;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.watch.Delivery;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Status;

/** Sends one large revision as the client takes it. The events are read twice, because a gRPC message begins with its size. */
final class LargeResponse {
    /** A protobuf message has less than 2 GiB. */
    static final long MAX_BYTES = Integer.MAX_VALUE - 1024;

    private final Delivery.Large revision;
    private final WatchResponse outline;
    private long unsentBytes;

    /** @param outline the response without events */
    LargeResponse(Delivery.Large revision, WatchResponse outline) {
        this.revision = revision;
        this.outline = outline;
    }

    /**
     * Blocks until the revision is sent.
     *
     * @param maxBytes a larger revision is sent in fragments, although the watcher has not asked for them
     */
    void send(long maxBytes, Consumer<PagedResponse> out) {
        read(page -> unsentBytes += bytesOf(page));
        if (unsentBytes <= maxBytes) {
            out.accept(response(outline, unsentBytes, sink -> readAgain(page -> convert(page).forEach(sink))));
        } else {
            readAgain(page -> out.accept(
                    response(outline.toBuilder().setFragment(unsentBytes > 0).build(), bytesOf(page), convert(page)::forEach)));
        }
    }

    private static PagedResponse response(WatchResponse rest, long bytes, Consumer<Consumer<Message>> events) {
        return new PagedResponse(rest, List.of(new PagedResponse.Items(bytes, events)));
    }

    private void readAgain(Consumer<List<Delivery.Event>> sink) {
        read(page -> {
            unsentBytes -= bytesOf(page);
            sink.accept(page);
        });
        if (unsentBytes != 0) {
            throw interrupted("Its previous values were compacted.");
        }
    }

    private void read(Consumer<List<Delivery.Event>> sink) {
        try {
            revision.pages().accept(sink);
        } catch (RuntimeException e) {
            throw Refusal.from(e).map(refusal -> interrupted(refusal.detail())).orElse(e);
        }
    }

    /** Clients resume their watchers after this status. */
    private RuntimeException interrupted(String why) {
        return Status.UNAVAILABLE.withDescription("canvass: Revision " + revision.revision() + " was not sent. " + why).asRuntimeException();
    }

    private long bytesOf(List<Delivery.Event> page) {
        return convert(page).mapToLong(PagedResponse::bytesOf).sum();
    }

    private Stream<Message> convert(List<Delivery.Event> page) {
        return page.stream().map(event -> Events.convert(event, revision.watcher().options().previous()));
    }
}
