package io.canvass.kv.node.maintenance.backup.archive;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Downloads one object, and continues where a connection broke. The SDK repeats a request only until its headers. */
final class S3Download extends InputStream {
    /** How often to continue without receiving a byte. */
    static final int MAX_RESUMES = 6;

    private static final Duration MAX_STALL = Duration.ofMinutes(2);
    private static final int PARTIAL_CONTENT = 206;
    private static final int SERVER_ERROR = 500;

    private final S3Connection connection;
    private final GetObjectRequest request;
    private final Duration firstPause;
    /** -1 if the store did not send it. */
    private final long lengthBytes;
    private ResponseInputStream<GetObjectResponse> body;
    private long position;

    /** @param firstPause the wait before the second try to continue. It doubles for each further one */
    S3Download(S3Connection connection, String bucket, String key, Duration firstPause) {
        this.connection = connection;
        this.firstPause = firstPause;
        GetObjectRequest whole = GetObjectRequest.builder().bucket(bucket).key(key).build();
        body = connection.client().getObject(whole);
        lengthBytes = Objects.requireNonNullElse(body.response().contentLength(), -1L);
        // The rest must come from the same object.
        request = whole.toBuilder().ifMatch(body.response().eTag()).build();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        long startNanos = System.nanoTime();
        for (int resumes = 0; ; resumes++) {
            try {
                if (resumes > 0) {
                    resume();
                }
                return receive(bytes, offset, length);
            } catch (IOException | SdkException e) {
                boolean refused = e instanceof AwsServiceException reply && reply.statusCode() < SERVER_ERROR
                        && !reply.isThrottlingException();
                if (refused || resumes == MAX_RESUMES || System.nanoTime() - startNanos > MAX_STALL.toNanos()) {
                    throw new IOException("The download of " + request.key() + " broke after " + position + " bytes. "
                            + (e instanceof SdkException sdk ? connection.failure(sdk) : e).getMessage(), e);
                }
                pause(firstPause.multipliedBy((1L << resumes) / 2));
            }
        }
    }

    private int receive(byte[] bytes, int offset, int length) throws IOException {
        int count = position == lengthBytes ? -1 : body.read(bytes, offset, length);
        if (count < 0 && position < lengthBytes) {
            throw new EOFException("The response ended early.");
        }
        position += Math.max(0, count);
        return count;
    }

    private void resume() throws IOException {
        body.abort();
        body = connection.client().getObject(request.toBuilder().range("bytes=" + position + "-").build());
        // A store or proxy may ignore the range.
        if (body.response().sdkHttpResponse().statusCode() != PARTIAL_CONTENT) {
            body.skipNBytes(position);
        }
    }

    private static void pause(Duration time) throws InterruptedIOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The download was interrupted.");
        }
    }

    /** Closing the body would first download the rest of it. */
    @Override
    public void close() {
        body.abort();
    }
}
