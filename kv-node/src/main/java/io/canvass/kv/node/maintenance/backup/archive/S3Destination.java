package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A prefix in a bucket of an S3-compatible store. */
public final class S3Destination implements Destination {
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(20);
    /** A download thus outlasts an outage of half a minute. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    private final S3Address address;
    private final KvProperties.S3 settings;
    private final S3Connection connection;
    private final S3Client client;
    private boolean keptDeletedFile;

    /** @throws InvalidSettingException if a file that the settings name is unusable */
    public S3Destination(S3Address address, S3Access access) {
        this.address = address;
        this.settings = access.settings();
        this.connection = new S3Connection(access);
        this.client = connection.client();
    }

    @Override
    public String locate(String name) {
        return address + name;
    }

    @Override
    public Map<String, Long> list(String prefix, int limit) throws IOException {
        try {
            return client.listObjectsV2Paginator(request -> request.bucket(address.bucket())
                            .prefix(key(prefix))
                            .delimiter("/")
                            .overrideConfiguration(call -> call.apiCallTimeout(LIST_TIMEOUT)))
                    .contents().stream()
                    .limit(limit)
                    .collect(Collectors.toMap(object -> name(object.key()), S3Object::size, (first, _) -> first));
        } catch (SdkException e) {
            throw connection.failure(e);
        }
    }

    @Override
    public void write(String name, long maxBytes, Content content) throws IOException {
        try (S3Upload upload = new S3Upload(client, address.bucket(), key(name), maxBytes, settings)) {
            content.writeTo(upload);
            upload.complete();
        } catch (SdkException e) {
            throw connection.failure(e);
        }
    }

    @Override
    public InputStream read(String name) throws IOException {
        try {
            return new S3Download(connection, address.bucket(), key(name), FIRST_PAUSE);
        } catch (SdkException e) {
            throw connection.failure(e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            Boolean marker = client.deleteObject(request -> request.bucket(address.bucket()).key(key(name)))
                    .deleteMarker();
            keptDeletedFile |= Objects.requireNonNullElse(marker, false);
        } catch (SdkException e) {
            throw connection.failure(e);
        }
    }

    /** Old versions are never deleted, because a bucket has them as a defence against exactly that. */
    @Override
    public boolean hasKeptDeletedFile() {
        return keptDeletedFile;
    }

    /** Reads one page. Later calls find the rest. */
    @Override
    public void discardUnfinished(Predicate<String> names) throws IOException {
        try {
            for (MultipartUpload upload : client.listMultipartUploads(
                    request -> request.bucket(address.bucket()).prefix(key(StoredBackup.PREFIX))).uploads()) {
                if (names.test(name(upload.key()))) {
                    client.abortMultipartUpload(request -> request.bucket(address.bucket()).key(upload.key()).uploadId(upload.uploadId()));
                }
            }
        } catch (SdkException e) {
            throw connection.failure(e);
        }
    }

    private String key(String name) {
        return address.prefix() + name;
    }

    private String name(String key) {
        return key.startsWith(address.prefix()) ? key.substring(address.prefix().length()) : "";
    }

    @Override
    public void close() {
        connection.close();
    }
}
