package io.canvass.kv.node.maintenance.backup.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

import io.canvass.kv.node.config.KvProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.util.DigestUtils;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Uploads one object, with one part in memory. The object appears only in {@link #complete}. */
final class S3Upload extends OutputStream {
    static final int PART_BYTES = 8 << 20;
    /** S3's limit. */
    private static final int MAX_PARTS = 10_000;

    private final S3Client client;
    private final String bucket;
    private final String key;
    private final @Nullable String encryption;
    private final @Nullable String kmsKey;
    private final byte[] buffer;
    private final List<CompletedPart> parts = new ArrayList<>();
    private int filled;
    /** Empty unless a multipart upload is open. */
    private String uploadId = "";

    S3Upload(S3Client client, String bucket, String key, long maxBytes, KvProperties.S3 settings) {
        this.client = client;
        this.bucket = bucket;
        this.key = key;
        this.encryption = settings.serverSideEncryption().isEmpty() ? null : settings.serverSideEncryption();
        this.kmsKey = settings.kmsKeyId().isEmpty() ? null : settings.kmsKeyId();
        this.buffer = new byte[Math.toIntExact(Math.clamp(maxBytes, 1, Math.max(PART_BYTES, Math.ceilDiv(maxBytes, MAX_PARTS))))];
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (filled == buffer.length) {
                sendPart();
            }
            int count = Math.min(length - done, buffer.length - filled);
            System.arraycopy(bytes, offset + done, buffer, filled, count);
            filled += count;
            done += count;
        }
    }

    private void sendPart() throws IOException {
        if (uploadId.isEmpty()) {
            uploadId = client.createMultipartUpload(request -> request.bucket(bucket).key(key)
                    .serverSideEncryption(encryption).ssekmsKeyId(kmsKey)).uploadId();
        }
        int number = parts.size() + 1;
        String md5 = md5();
        String tag = client.uploadPart(request -> request.bucket(bucket).key(key).uploadId(uploadId).partNumber(number).contentMD5(md5), body())
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        filled = 0;
    }

    void complete() throws IOException {
        if (uploadId.isEmpty()) {
            String md5 = md5();
            client.putObject(request -> request.bucket(bucket).key(key).contentMD5(md5)
                    .serverSideEncryption(encryption).ssekmsKeyId(kmsKey), body());
            return;
        }
        sendPart();
        client.completeMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(uploadId).multipartUpload(all -> all.parts(parts)));
        uploadId = "";
    }

    private InputStream buffered() {
        return new ByteArrayInputStream(buffer, 0, filled);
    }

    private RequestBody body() {
        return RequestBody.fromContentProvider(this::buffered, filled, "application/octet-stream");
    }

    private String md5() throws IOException {
        return Base64.getEncoder().encodeToString(DigestUtils.md5Digest(buffered()));
    }

    /** Discards an upload that was not completed. */
    @Override
    public void close() {
        if (!uploadId.isEmpty()) {
            client.abortMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(uploadId));
        }
    }
}
