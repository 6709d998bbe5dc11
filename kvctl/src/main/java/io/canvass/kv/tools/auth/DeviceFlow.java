package io.canvass.kv.tools.auth;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

import io.canvass.kv.node.security.ProviderClient;
import io.canvass.kv.node.security.Tokens;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.Login;
import tools.jackson.databind.JsonNode;

/** OAuth's device flow (RFC 8628), with the deviations of known providers. */
record DeviceFlow(ProviderClient provider, Consumer<String> say, Sleep sleep) {
    /** Polls in a row that may get no answer. */
    private static final int MAX_FAILURES = 3;

    private static final int POLL_SECONDS = 5;
    private static final int MAX_PAUSE_SECONDS = 60;
    private static final int MAX_WAIT_SECONDS = 1800;
    /** Google and Entra v1 use the names of a draft. */
    private static final List<String> PAGES =
            List.of("verification_uri_complete", "verification_url_complete", "verification_uri", "verification_url");

    interface Sleep {
        void seconds(long seconds) throws InterruptedException;
    }

    /** Returns the provider's tokens, or its refusal. */
    JsonNode authorize(String clientId, String scope) throws IOException, InterruptedException {
        // A provider that requires PKCE of the console also requires it here, because both are one client.
        String verifier = UUID.randomUUID() + "." + UUID.randomUUID();
        String challenge = Base64.getUrlEncoder().withoutPadding().encodeToString(Tokens.sha256(verifier).array());
        String endpoint = provider.endpoint("token_endpoint");
        String start = provider.findEndpoint("device_authorization_endpoint").orElseThrow(() -> new IOException(
                "it offers no device flow. Turn that on, or use the console or a broker such as Dex"));
        JsonNode device = Login.requiring("device_code", provider.post(start, Map.of(
                "client_id", clientId, "scope", scope, "code_challenge", challenge, "code_challenge_method", "S256")));
        String page = PAGES.stream()
                .map(name -> device.path(name).stringValue(""))
                .filter(address -> !address.isBlank())
                .findFirst()
                .orElseThrow(() -> new IOException("it returned no verification_uri"));
        say.accept("To sign in to '" + clientId + "', open " + page + " and use the code "
                + ApiJson.cell(device, "user_code"));
        Map<String, String> form = Map.of("grant_type", "urn:ietf:params:oauth:grant-type:device_code",
                "device_code", device.path("device_code").asString(), "client_id", clientId, "code_verifier", verifier);
        return poll(endpoint, form, device);
    }

    private JsonNode poll(String endpoint, Map<String, String> form, JsonNode device)
            throws IOException, InterruptedException {
        int pauseSeconds = Math.clamp(device.path("interval").asInt(POLL_SECONDS), 1, MAX_PAUSE_SECONDS);
        int leftSeconds = Math.min(device.path("expires_in").asInt(MAX_WAIT_SECONDS), MAX_WAIT_SECONDS);
        int failures = 0;
        while (leftSeconds > 0) {
            sleep.seconds(pauseSeconds);
            leftSeconds -= pauseSeconds;
            try {
                JsonNode answer = provider.post(endpoint, form);
                failures = 0;
                String error = answer.path("error").asString("");
                if (error.equals("slow_down")) {
                    pauseSeconds += POLL_SECONDS;
                } else if (!error.equals("authorization_pending")) {
                    return answer;
                }
            } catch (IOException e) {
                if (++failures > MAX_FAILURES) {
                    throw e;
                }
                // Section 3.5 recommends doubling.
                pauseSeconds += Math.min(pauseSeconds, MAX_PAUSE_SECONDS);
            }
        }
        throw new IOException("the code was not confirmed in time");
    }
}
