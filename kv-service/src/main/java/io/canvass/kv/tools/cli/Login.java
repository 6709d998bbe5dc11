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
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import com.nimbusds.jwt.JWTClaimsSet;
import io.canvass.kv.files.PrivateFiles;
import io.canvass.kv.files.TextFile;
import io.canvass.kv.security.Issuer;
import io.canvass.kv.security.ProviderClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The result of {@code kvctl login}, in a file that only its owner can read. It renews its token. Thread-safe. */
public final class Login implements Supplier<String> {
    private static final long RETRY_MILLIS = 5000;

    private final Path file;
    private ObjectNode saved = JsonNodeFactory.instance.objectNode();
    private long failedMillis;

    public Login(Path file) {
        this.file = file;
    }

    /** @param caFile empty for the CAs that Java trusts */
    public synchronized void begin(String issuer, String clientId, String caFile, JsonNode tokens) throws IOException {
        saved.put("issuer", issuer).put("clientId", clientId).put("ca", caFile);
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
        Instant now = Instant.now();
        Instant issued = claims.getIssueTime() == null ? now : claims.getIssueTime().toInstant();
        Duration life = Duration.between(issued, claims.getExpirationTime().toInstant());
        saved.put("token", token)
                .put("renewMillis", now.plus(life.multipliedBy(3).dividedBy(4)).toEpochMilli())
                .put("expiresMillis", now.plus(life).toEpochMilli())
                .put("refreshToken", tokens.path("refresh_token").stringValue(text("refreshToken")));
        PrivateFiles.replace(file, saved.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** @throws ToolException if the token has expired and cannot be renewed */
    @Override
    public synchronized String get() {
        if (isPast("expiresMillis")
                || (isPast("renewMillis") && System.currentTimeMillis() - failedMillis > RETRY_MILLIS)) {
            try {
                load();
                if (isPast("renewMillis")) {
                    renew();
                }
            } catch (IOException e) {
                failedMillis = System.currentTimeMillis();
                if (isPast("expiresMillis")) {
                    throw new ToolException(ExitStatus.REFUSED, "The login has ended, and the provider did not renew"
                            + " it: " + TextFile.reason(e).strip() + ". Run 'kvctl login', or 'kvctl logout'.");
                }
            }
        }
        return text("token");
    }

    /** Commands take turns, because a provider may accept each refresh token only once. */
    private void renew() throws IOException {
        Path lock = file.resolveSibling("lock");
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            load();
            if (!isPast("renewMillis")) {
                return;
            }
            try (ProviderClient provider = new ProviderClient(text("issuer"), text("ca"))) {
                save(provider.post(provider.endpoint("token_endpoint"), Map.of(
                        "grant_type", "refresh_token",
                        "refresh_token", text("refreshToken"),
                        "client_id", text("clientId"))));
            }
        }
    }

    private void load() throws IOException {
        if (!(ClusterClient.Answer.of(0, Files.readAllBytes(file)).json() instanceof ObjectNode read)
                || !read.has("token")) {
            throw new IOException(file + " is damaged");
        }
        saved = read;
    }

    private boolean isPast(String time) {
        return System.currentTimeMillis() >= saved.path(time).asLong(0);
    }

    private String text(String member) {
        return saved.path(member).asString("");
    }
}
