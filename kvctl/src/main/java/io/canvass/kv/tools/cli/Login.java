package io.canvass.kv.tools.cli;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import com.nimbusds.jwt.JWTClaimsSet;
import io.canvass.client.TokenSource;
import io.canvass.kv.node.security.Issuer;
import io.canvass.kv.node.security.Jwt;
import io.canvass.kv.node.security.ProviderClient;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.files.TextFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The result of {@code kvctl login}, in a file that only its owner can read. It renews its token. Thread-safe. */
public final class Login implements TokenSource {
    public static final String NO_REFRESH_TOKEN = "it gave no refresh token. Many need the scope offline_access in the"
            + " nodes' kv.security.issuers.NAME.scope";

    private static final long RETRY_MILLIS = 5000;
    /** A node with wrong settings refuses every token, and a watch would ask for new ones without end. */
    private static final long EARLY_RENEWAL_PAUSE_MILLIS = 60_000;

    private final Path file;
    private final LongSupplier clockMillis;
    private volatile String refused = "";
    private long renewedEarlyMillis;
    private ObjectNode saved = JsonNodeFactory.instance.objectNode();
    private long failedMillis;
    private String failure = "";
    private boolean inUse;

    public Login(Path file) {
        this(file, System::currentTimeMillis);
    }

    public Login(Path file, LongSupplier clockMillis) {
        this.file = file;
        this.clockMillis = clockMillis;
    }

    /** @param caFile empty for the CAs that Java trusts */
    public synchronized void begin(String issuer, String clientId, String scope, String caFile, JsonNode tokens)
            throws IOException {
        saved.put("issuer", issuer).put("clientId", clientId).put("scope", scope).put("ca", caFile);
        PrivateFiles.createDirectories(Objects.requireNonNull(file.getParent()));
        save(tokens);
    }

    /** Returns a provider's response, unless it is a refusal or lacks the member. */
    public static JsonNode requiring(String member, JsonNode response) throws IOException {
        if (!response.path(member).isString()) {
            throw new IOException(response.has("error")
                    ? "it refused with " + response.path("error") + " " + response.path("error_description")
                    : "it returned no " + member);
        }
        return response;
    }

    /** Counts the token's lifetime from now, because this machine's clock may differ from the provider's. */
    private void save(JsonNode tokens) throws IOException {
        String token = requiring("id_token", tokens).path("id_token").asString();
        JWTClaimsSet claims = Issuer.claims(token);
        Instant now = Instant.ofEpochMilli(clockMillis.getAsLong());
        Instant issued = claims.getIssueTime() == null ? now : claims.getIssueTime().toInstant();
        Duration life = Duration.between(issued, claims.getExpirationTime().toInstant());
        saved.put("token", token)
                .put("renewMillis", now.plus(life.multipliedBy(3).dividedBy(4)).toEpochMilli())
                .put("expiresMillis", now.plus(life).toEpochMilli())
                .put("refreshToken", tokens.path("refresh_token").stringValue(text("refreshToken")));
        PrivateFiles.replace(file, saved.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** @throws ToolException if the token cannot be renewed, and has expired so long ago that nodes refuse it */
    @Override
    public synchronized String get() {
        if (isDue() && Math.abs(clockMillis.getAsLong() - failedMillis) > RETRY_MILLIS) {
            try {
                load();
                if (isDue()) {
                    renew();
                }
                failure = "";
            } catch (IOException e) {
                failedMillis = clockMillis.getAsLong();
                failure = TextFile.reason(e).strip();
            }
        }
        long expiredMillis = clockMillis.getAsLong() - saved.path("expiresMillis").asLong(0);
        if (!failure.isEmpty() && expiredMillis >= TimeUnit.SECONDS.toMillis(Jwt.CLOCK_SKEW_SECONDS)) {
            String message = "The login has ended, and the provider did not renew it: " + failure
                    + ". Run 'kvctl login', or 'kvctl logout'.";
            if (inUse) {
                // A running watch waits for the next token, and the Java client does not show a supplier's message.
                System.getLogger(Login.class.getName()).log(System.Logger.Level.WARNING, Printable.text(message));
                inUse = false;
            }
            throw new ToolException(ExitStatus.REFUSED, message);
        }
        inUse = true;
        return text("token");
    }

    @Override
    public void rejected(String token) {
        refused = token;
    }

    /** Commands take turns, because a provider may accept each refresh token only once. */
    private void renew() throws IOException {
        Path lock = file.resolveSibling("lock");
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            load();
            if (!isDue()) {
                return;
            }
            if (refused.equals(text("token"))) {
                renewedEarlyMillis = clockMillis.getAsLong();
            }
            if (text("refreshToken").isEmpty()) {
                throw new IOException(NO_REFRESH_TOKEN);
            }
            try (ProviderClient provider = new ProviderClient(text("issuer"), text("ca"))) {
                save(refresh(provider));
            }
        }
    }

    /**
     * Entra needs the scope again. Other providers refuse it if they have granted only a part (RFC 6749, section 6).
     * The file of an earlier release has none.
     */
    private JsonNode refresh(ProviderClient provider) throws IOException {
        String endpoint = provider.endpoint("token_endpoint");
        Map<String, String> form = Map.of(
                "grant_type", "refresh_token", "refresh_token", text("refreshToken"), "client_id", text("clientId"));
        if (saved.has("scope")) {
            Map<String, String> scoped = new HashMap<>(form);
            scoped.put("scope", text("scope"));
            JsonNode answer = provider.post(endpoint, scoped);
            if (!answer.path("error").asString("").equals("invalid_scope")) {
                return answer;
            }
        }
        return provider.post(endpoint, form);
    }

    private void load() throws IOException {
        if (!(ClusterClient.Answer.of(0, Files.readAllBytes(file)).json() instanceof ObjectNode read)
                || !read.has("token")) {
            throw new IOException(file + " is damaged");
        }
        saved = read;
    }

    private boolean isDue() {
        long nowMillis = clockMillis.getAsLong();
        return nowMillis >= saved.path("renewMillis").asLong(0) || (refused.equals(text("token"))
                && Math.abs(nowMillis - renewedEarlyMillis) >= EARLY_RENEWAL_PAUSE_MILLIS);
    }

    private String text(String member) {
        return saved.path(member).asString("");
    }
}
