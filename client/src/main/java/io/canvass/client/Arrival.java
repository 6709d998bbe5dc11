package io.canvass.client;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** How much of a response has arrived. Both transports report to it. Thread-safe. */
final class Arrival {
    /** The few responses of a node that have no request ID are much shorter. */
    static final int MAX_UNMARKED_BYTES = 16 << 10;

    private final int maxForeignBytes;
    // Guarded by this.
    /** The start of a response without a request ID. */
    private Optional<Reply> unmarked = Optional.empty();
    /** Whether the response is a node's result. An error must not delay the next attempt. */
    private boolean result;
    private long bytes;
    private long lastNanos;
    private boolean abandoned;

    /** Closes the connection of every foreign response. */
    Arrival() {
        this(-1);
    }

    /** @param maxForeignBytes the longest foreign body that is read, so that its connection can be used again */
    Arrival(int maxForeignBytes) {
        this.maxForeignBytes = maxForeignBytes;
    }

    /** The response to a probe has no request ID, and may have no length. */
    static Arrival ofProbe() {
        return new Arrival(Integer.MAX_VALUE);
    }

    /** No call awaits the response. It is read only if it is short, so that it does not take the link from others. */
    synchronized void abandon() {
        abandoned = true;
    }

    /** Takes the headers, and returns whether to read the body. The body of another server may have no end. */
    synchronized boolean begin(int status, HttpHeaders headers) {
        boolean wanted = Reply.mayBeFromCanvass(status, headers);
        if (headers.firstValue(Reply.REQUEST_ID).isEmpty()) {
            unmarked = Optional.of(new Reply(status, headers, new byte[0]));
        }
        result = wanted && status < 300;
        lastNanos = System.nanoTime();
        return wanted || maxForeignBytes == Integer.MAX_VALUE || headers.firstValue("Content-Length")
                .filter(length -> length.matches("[0-9]{1,9}") && Integer.parseInt(length) <= maxForeignBytes)
                .isPresent();
    }

    synchronized void add(int count) throws IOException {
        bytes += count;
        lastNanos = System.nanoTime();
        if (unmarked.isPresent() && bytes > MAX_UNMARKED_BYTES) {
            throw new ForeignResponseException(unmarked.get());
        }
        if (abandoned && bytes > MAX_UNMARKED_BYTES) {
            throw new IOException("No call awaits the response");
        }
    }

    synchronized long bytes() {
        return bytes;
    }

    synchronized boolean hasAdvancedWithin(Duration time) {
        return result && System.nanoTime() - lastNanos < time.toNanos();
    }

    /** Receives the body from the JDK's HTTP client. */
    HttpResponse.BodySubscriber<byte[]> subscriber(HttpResponse.ResponseInfo response) {
        boolean wanted = begin(response.statusCode(), response.headers());
        HttpResponse.BodySubscriber<byte[]> body = HttpResponse.BodySubscribers.ofByteArray();
        return new HttpResponse.BodySubscriber<>() {
            private Runnable cancel = () -> {};

            @Override
            public CompletionStage<byte[]> getBody() {
                return wanted ? body.getBody() : CompletableFuture.completedFuture(new byte[0]);
            }

            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                cancel = subscription::cancel;
                if (wanted) {
                    body.onSubscribe(subscription);
                } else {
                    subscription.cancel();
                }
            }

            @Override
            public void onNext(List<ByteBuffer> buffers) {
                try {
                    add(buffers.stream().mapToInt(ByteBuffer::remaining).sum());
                    body.onNext(buffers);
                } catch (IOException e) {
                    body.onError(e);
                    cancel.run();
                }
            }

            @Override
            public void onError(Throwable failure) {
                body.onError(failure);
            }

            @Override
            public void onComplete() {
                body.onComplete();
            }
        };
    }
}
