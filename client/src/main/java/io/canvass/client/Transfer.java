package io.canvass.client;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/** Streams a file of any size to or from the cluster. Each node is tried once. A transfer may take any time, but must not stall. */
final class Transfer<T> implements Open {
    /** A node reads its whole state before it sends the first byte of a backup. */
    private static final Duration LEAST_PATIENCE = Duration.ofMinutes(1);
    private static final int MAX_REPLY_BYTES = 1 << 20;

    private final Calls calls;
    private final Request request;
    private final Path file;
    private final Attempt<T> attempt;
    private final CompletableFuture<T> result = new CallFuture<>();
    private final Thread thread = Calls.daemon("canvass-transfer", this::run);
    private volatile long progressNanos;
    private volatile InputStream body = InputStream.nullInputStream();
    private volatile boolean mayBeApplied;

    /** Returns the result of a download. Throws an {@link IOException} if the file is incomplete. */
    interface Check<T> {
        T of(HttpHeaders headers, Path downloaded) throws IOException;
    }

    private interface Attempt<T> {
        T at(Transfer<T> transfer, URI node) throws IOException, InterruptedException;
    }

    private Transfer(Calls calls, Request request, Path file, Attempt<T> attempt) {
        this.calls = calls;
        this.request = request;
        this.file = file;
        this.attempt = attempt;
    }

    /** Replaces the file only when the download is complete and checked. */
    static <T> CompletableFuture<T> download(Calls calls, Request request, Path file, Check<T> check) {
        return new Transfer<T>(calls, request, file, (transfer, node) -> transfer.download(node, check)).start();
    }

    /** The request must be safe to repeat. */
    static CompletableFuture<JsonObject> upload(Calls calls, Request request, Path file) {
        return new Transfer<JsonObject>(calls, request, file, Transfer::upload).start();
    }

    private CompletableFuture<T> start() {
        if (request.hasRevision() && request.expected().isEmpty()) {
            request.expecting(calls.cluster());
        }
        long patienceNanos = Math.max(calls.timeout().toNanos(), LEAST_PATIENCE.toNanos());
        progressNanos = System.nanoTime();
        Future<?> watchdog;
        try {
            watchdog = calls.timer().scheduleWithFixedDelay(() -> {
                if (System.nanoTime() - progressNanos > patienceNanos) {
                    abortAttempt();
                }
            }, 1, 1, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(CanvassException.closed(CanvassException.Outcome.NOT_APPLIED));
        }
        calls.opened(this);
        thread.start();
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> {
            watchdog.cancel(false);
            calls.ended(this);
            if (!Thread.currentThread().equals(thread)) {
                abortAttempt();
            }
        });
        return result;
    }

    private void abortAttempt() {
        thread.interrupt();
        try {
            // Before Java 20, a read of the body ignores interrupts.
            body.close();
        } catch (IOException e) {
            // The reading thread handles a broken stream.
        }
    }

    @Override
    public CompletableFuture<?> closeAsync() {
        result.completeExceptionally(CanvassException.closed(request.isRead() ? outcome() : CanvassException.Outcome.UNKNOWN));
        return CompletableFuture.completedFuture(true);
    }

    private void run() {
        try {
            result.complete(tryNodes());
        } catch (UncheckedIOException e) {
            result.completeExceptionally(new CanvassException("file-error", "The file " + file + " cannot be used: " + e.getCause(), outcome(), e));
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(Results.reason(e));
        }
    }

    private T tryNodes() {
        RouteFailures reasons = new RouteFailures(calls.nodes());
        @Nullable Exception cause = null;
        for (URI node : calls.nodes().inOrder()) {
            progressNanos = System.nanoTime();
            // Clears the interrupt that ended the previous attempt.
            Thread.interrupted();
            if (result.isDone()) {
                break;
            }
            try {
                T outcome = attempt.at(this, node);
                reasons.answered(node);
                return outcome;
            } catch (IOException | InterruptedException e) {
                mayBeApplied |= !Hints.isUnsent(e);
                failed(node, e, reasons);
                cause = e;
            } catch (CanvassException e) {
                if (!(e instanceof UnavailableException) && !e.type().matches("snapshot-running|rate-limited|idempotency-in-flight")) {
                    throw outcome() == CanvassException.Outcome.UNKNOWN ? new CanvassException(e.type(), String.valueOf(e.getMessage()), outcome(), e) : e;
                }
                mayBeApplied |= e.outcome() == CanvassException.Outcome.UNKNOWN;
                reasons.add(node, node + ": " + e.getMessage());
                cause = e;
            }
        }
        throw new UnavailableException(
                "unavailable", "None of the nodes " + calls.nodes() + " finished the transfer. The last failure: " + reasons.describe(), outcome(), cause);
    }

    private void failed(URI node, Exception failure, RouteFailures reasons) {
        if (failure instanceof InterruptedException) {
            reasons.add(node, node + ": the transfer stalled.");
            return;
        }
        reasons.add(node, failure);
        calls.nodes().failed(node);
        Optional<CanvassException> permanent = reasons.permanent(node, outcome());
        if (permanent.isPresent()) {
            throw permanent.get();
        }
    }

    private CanvassException.Outcome outcome() {
        return mayBeApplied && !request.isRead() ? CanvassException.Outcome.UNKNOWN : CanvassException.Outcome.NOT_APPLIED;
    }

    private T download(URI node, Check<T> check) throws IOException, InterruptedException {
        // A temporary file is readable only by its owner, which suits a copy of the store.
        Path partial = local(() -> Files.createTempFile(file.toAbsolutePath().getParent(), ".canvass-", ".partial"));
        try {
            HttpResponse<InputStream> response = send(node, HttpRequest.BodyPublishers.noBody());
            try (InputStream in = response.body(); FileOutputStream out = local(() -> new FileOutputStream(partial.toFile()))) {
                byte[] buffer = new byte[64 * 1024];
                for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                    int length = read;
                    local(() -> {
                        out.write(buffer, 0, length);
                        return length;
                    });
                    progressNanos = System.nanoTime();
                }
                // The rest is local work, for which the watchdog must wait.
                progressNanos = System.nanoTime() + TimeUnit.DAYS.toNanos(1);
                local(() -> {
                    out.getFD().sync();
                    return partial;
                });
            }
            T checked = check.of(response.headers(), partial);
            if (!result.isDone()) {
                local(() -> Downloads.publish(partial, file));
            }
            return checked;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private JsonObject upload(URI node) throws IOException, InterruptedException {
        try (InputStream source = local(() -> new FileInputStream(file.toFile()))) {
            InputStream watched = new FilterInputStream(source) {
                @Override
                public int read(byte[] buffer, int offset, int length) throws IOException {
                    progressNanos = System.nanoTime();
                    return super.read(buffer, offset, length);
                }
            };
            try (InputStream in = send(node, HttpRequest.BodyPublishers.ofInputStream(() -> watched)).body()) {
                return Json.readObject(in.readNBytes(MAX_REPLY_BYTES));
            }
        }
    }

    /** Sets no timeout on the request, because from Java 26 that would limit the whole transfer. */
    private HttpResponse<InputStream> send(URI node, HttpRequest.BodyPublisher content) throws IOException, InterruptedException {
        HttpRequest template = calls.to(node, request, calls.timeout());
        HttpRequest.Builder builder = HttpRequest.newBuilder(template.uri()).method(request.method(), content);
        template.headers().map().forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
        HttpResponse<InputStream> response = calls.connections().stream(builder.build());
        // There is no body if a proxy demands credentials for a tunnel.
        body = Objects.requireNonNullElse(response.body(), InputStream.nullInputStream());
        if (response.statusCode() != 200 || !Reply.mayBeFromCanvass(response.statusCode(), response.headers())) {
            try (InputStream problem = body) {
                throw CanvassException.of(Reply.ofStream(response.statusCode(), response.headers(), problem));
            }
        }
        return response;
    }

    private interface FileWork<R> {
        R run() throws IOException;
    }

    /** A failure of the local file ends the transfer, because another node would not help. */
    private static <R> R local(FileWork<R> work) {
        try {
            return work.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
