package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import org.springframework.core.NestedExceptionUtils;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * The SDK's clients for one store. They are given everything that the SDK would otherwise search for in the environment
 * or at a cloud's metadata address: credentials, region, defaults mode, endpoints and proxy.
 */
final class S3Connection implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);
    /** Below the time limit of a listing, so that a silent token service is not reported as a silent store. */
    private static final Duration STS_TIMEOUT = Duration.ofSeconds(15);
    private static final int ATTEMPTS = 4;
    private static final int MAX_REASON_CHARS = 300;

    static {
        // Parts of the SDK read the user's profiles although a client has its own. Only these properties stop them.
        System.setProperty("aws.configFile", "/dev/null");
        System.setProperty("aws.sharedCredentialsFile", "/dev/null");
    }

    private final KvProperties.S3 settings;
    private final SdkHttpClient http;
    private final Optional<StsClient> sts;
    private final S3Client client;

    /** @throws InvalidSettingException if one of the files is unusable */
    S3Connection(S3Access access) {
        access.checkFiles();
        settings = access.settings();
        Apache5HttpClient.Builder transport = Apache5HttpClient.builder()
                .proxyConfiguration(access.proxy())
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(SILENCE_TIMEOUT)
                .useIdleConnectionReaper(false);
        access.trust().ifPresent(trust -> transport.tlsTrustManagersProvider(trust::getTrustManagers));
        http = transport.build();
        sts = access.usesRole()
                ? Optional.of(configured(StsClient.builder(), settings.stsEndpoint(), STS_TIMEOUT)
                        .httpClient(http)
                        .credentialsProvider(AnonymousCredentialsProvider.create())
                        .build())
                : Optional.empty();
        client = configured(S3Client.builder(), settings.endpoint(), CALL_TIMEOUT)
                .httpClient(http)
                .credentialsProvider(sts.map(service -> ofRole(service, access)).orElseGet(() -> ofFile(access)))
                .forcePathStyle(settings.pathStyle())
                .crossRegionAccessEnabled(false)
                .disableS3ExpressSessionAuth(true)
                // Many compatible stores lack AWS's newer checksums and chunked signatures. Uploads carry Content-MD5.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .build();
    }

    private <B extends AwsClientBuilder<B, ?>> B configured(B builder, String endpoint, Duration timeout) {
        return builder.region(Region.of(settings.region()))
                .defaultsMode(DefaultsMode.STANDARD)
                .endpointOverride(URI.create(endpoint))
                .dualstackEnabled(false)
                .fipsEnabled(false)
                .overrideConfiguration(sdk -> sdk.apiCallTimeout(timeout).retryStrategy(
                        AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(ATTEMPTS).build()));
    }

    /** Reads the file for each request, because a session can end during a backup. */
    private static AwsCredentialsProvider ofFile(S3Access access) {
        AtomicReference<AwsCredentials> last = new AtomicReference<>(access.credentials());
        return () -> {
            try {
                last.set(access.credentials());
            } catch (InvalidSettingException _) {
                // The file is being rewritten. If it stays unusable, the next connection reports that.
            }
            return last.get();
        };
    }

    /** The SDK's provider renews the session before it ends, and has no thread to stop. */
    private AwsCredentialsProvider ofRole(StsClient service, S3Access access) {
        AwsCredentialsProvider role = StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                .stsClient(service)
                .asyncCredentialUpdateEnabled(false)
                .refreshRequest(() -> AssumeRoleWithWebIdentityRequest.builder()
                        .roleArn(settings.roleArn())
                        .roleSessionName("canvass")
                        .webIdentityToken(access.webIdentityToken())
                        .build())
                .build();
        return () -> {
            try {
                return role.resolveCredentials();
            } catch (RuntimeException e) {
                String message = "The role " + settings.roleArn() + " cannot be assumed. "
                        + (e instanceof InvalidSettingException
                                ? e.getMessage()
                                : describe("The token service at " + settings.stsEndpoint(), e));
                throw SdkClientException.create(message, new RoleException(message));
            }
        };
    }

    /** Carries a failure of the token service through the S3 client. */
    private static final class RoleException extends IOException {
        private static final long serialVersionUID = 1L;

        RoleException(String message) {
            super(message);
        }
    }

    S3Client client() {
        return client;
    }

    /** Explains a failure of {@link #client}. */
    IOException failure(SdkException e) {
        return NestedExceptionUtils.getMostSpecificCause(e) instanceof RoleException role
                ? role
                : new IOException(describe("The store at " + settings.endpoint(), e) + otherRegion(e), e);
    }

    /** A server's words reach logs and terminals, so they are shortened and lose their control characters. */
    private String describe(String server, RuntimeException e) {
        String what = e instanceof AwsServiceException refusal
                ? "answered with status " + refusal.statusCode() + details(refusal)
                : "cannot be used: " + NestedExceptionUtils.getMostSpecificCause(e).getMessage();
        String shown = what.substring(0, Math.min(what.length(), MAX_REASON_CHARS)).replaceAll("\\p{C}", " ");
        String route = settings.proxy().isEmpty() ? "" : ", or the proxy " + settings.proxy() + ",";
        return server + route + " " + shown + (shown.endsWith(".") ? "" : ".");
    }

    private static String details(AwsServiceException refusal) {
        return Stream.ofNullable(refusal.awsErrorDetails())
                .flatMap(details -> Stream.of(details.errorCode(), details.errorMessage()))
                .filter(Objects::nonNull)
                .map(text -> ": " + text)
                .collect(Collectors.joining());
    }

    /** A redirect's message refers to an endpoint that the SDK does not pass on. The region tells which one it is. */
    private String otherRegion(SdkException e) {
        return Optional.ofNullable(e instanceof AwsServiceException refusal ? refusal.awsErrorDetails() : null)
                .map(AwsErrorDetails::sdkHttpResponse)
                .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"))
                .filter(name -> name.matches(S3Access.REGION) && !name.equals(settings.region()))
                .map(name -> " The bucket is in the region " + name + ". Set that region and its endpoint.")
                .orElse("");
    }

    @Override
    public void close() {
        client.close();
        sts.ifPresent(StsClient::close);
        http.close();
    }
}
