package io.canvass.kv.node.security;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.TestSettings;
import io.canvass.kv.node.security.DeniedException.Why;
import io.canvass.raft.transport.GrowingLimit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.canvass.kv.node.security.TestIssuer.header;
import static io.canvass.kv.node.security.TestIssuer.sign;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Which tokens are valid, and where their keys come from. */
@Tag("full")
class JwtVerifierTest {
    private final TestIssuer issuer = new TestIssuer();
    private volatile long now = Instant.now().getEpochSecond();
    private final List<JwtVerifier> started = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        started.forEach(JwtVerifier::close);
        issuer.close();
    }

    private void start(Duration pause, String... settings) {
        String[] all = Stream.concat(
                        Stream.of(issuer.settings()).map(setting -> setting.substring("--kv.".length())),
                        Stream.of(settings).map(setting ->
                                "security.issuers." + (setting.startsWith("west.") ? "" : "company.") + setting))
                .toArray(String[]::new);
        started.forEach(JwtVerifier::close);
        started.add(new JwtVerifier(Issuer.all(TestSettings.of(all).security()), folder, () -> now * 1000, pause));
    }

    private void start(String... settings) {
        start(Duration.ZERO, settings);
    }

    private Jwt verify(String token) {
        return started.getLast().verify(token, "here").join();
    }

    private void assertRefused(String token, Why why, String reason) {
        assertThatThrownBy(() -> verify(token)).cause().hasMessageContaining(reason).hasMessageNotContaining(token)
                .isInstanceOfSatisfying(DeniedException.class, denied -> assertThat(denied.why()).isEqualTo(why));
    }

    private void assertInvalid(String token, String reason) {
        assertRefused(token, Why.UNAUTHENTICATED, reason);
    }

    private String with(String claim, @Nullable Object value) {
        return issuer.sign(issuer.claims("ann").claim(claim, value));
    }

    @Test
    void aTokenNeedsTheIssuerTheAudienceASubjectAndATimeWithinAMinute() {
        start();
        List.of(with("exp", now - 59), with("nbf", now + 59), with("aud", List.of("other", "canvass")))
                .forEach(token -> assertThat(verify(token).hasEnded(now * 1000)).isFalse());
        assertInvalid(with("exp", now - 60), "expired at");
        assertInvalid(with("nbf", now + 60), "not valid before");
        assertInvalid(with("exp", null), "needs an expiry");
        assertInvalid(with("exp", "never"), "nor a signed JWT");
        assertInvalid(with("sub", null), "a subject");
        assertInvalid(with("aud", "canvass2"), "[canvass2], not for 'canvass'");
        assertInvalid(with("aud", null), "not for 'canvass'");
        assertInvalid(with("iss", issuer.url() + "/"), "does not trust");
        assertInvalid(with("iss", null), "does not trust");
        assertInvalid(with("iss", "a\nb"), "'a\\u{a}b'");
    }

    @Test
    void onlyAPublishedKeyCanSign() {
        start();
        JWTClaimsSet.Builder claims = issuer.claims("ann");
        JWK own = issuer.key();
        JWK other = TestIssuer.ecKey();
        JWK secret = new OctetSequenceKey.Builder(issuer.keys().getBytes(StandardCharsets.UTF_8)).build();
        issuer.routes.put("/other", _ -> new JWKSet(other).toString());
        String valid = issuer.token("ann");
        String unsigned = valid.substring(0, valid.lastIndexOf('.') + 1);
        verify(valid);

        assertInvalid(new PlainJWT(claims.build()).serialize(), "must be signed with");
        assertInvalid(sign(secret, new JWSHeader.Builder(JWSAlgorithm.HS256), claims), "must be signed with");
        assertInvalid(unsigned, "nor a signed JWT");
        assertInvalid(unsigned + "A".repeat(86), "invalid signature");
        assertInvalid(valid + "=", "invalid signature");
        assertInvalid(sign(other, header(own).jwk(other.toPublicJWK()), claims), "invalid signature");
        assertInvalid(sign(other, header(other).jwkURL(URI.create(issuer.url() + "/other")), claims), "known key");
        assertInvalid(sign(own, header(own).type(new JOSEObjectType("logout+jwt")), claims), "not for signing in");
        assertInvalid(sign(own, header(own).criticalParams(Set.of("new")), claims), "invalid signature");
        assertInvalid(Base64URL.encode("{\"a\":" + "[".repeat(8000)) + ".e30.AA", "nor a signed JWT");
        assertThat(verify(sign(own, header(own).keyID(null), claims)).label()).isEqualTo("company/ann");
    }

    @Test
    void aLabelIsVisibleTextAndOwnsNothing() {
        start();
        Jwt odd = verify(with("email", "<b>ü \n\u001b\u202e\\"));
        assertThat(odd.label()).isEqualTo("company/<b>ü \\u{a}\\u{1b}\\u{202e}\\u{5c}");
        assertThat(verify(with("email", "a".repeat(247))).label()).hasSize(255).endsWith("a");
        assertThat(verify(with("email", "€".repeat(500))).label()).isEqualTo("company/" + "€".repeat(81) + "...");
        assertThat(verify(with("email", "bob")).subject())
                .isEqualTo(odd.subject())
                .isNotEqualTo(verify(issuer.token("bob")).subject());
    }

    @Test
    void aNewKeyWorksAtOnceAndAWithdrawnOneEndsItsTokens() {
        start();
        String token = issuer.token("ann");
        Jwt old = verify(token);
        issuer.publish(TestIssuer.rsaKey());
        verify(issuer.token("ann"));
        assertThat(verify(token)).isSameAs(old);
        assertThat(old.hasEnded(now * 1000)).isFalse();

        issuer.publish(TestIssuer.ecKey());
        issuer.withdrawOldKeys();
        verify(issuer.token("ann"));
        assertThat(old.hasEnded(now * 1000)).isTrue();
    }

    @Test
    void knownKeysOutlastBadAnswersAnOutageAndARestartButNotAnotherUrl() {
        start();
        verify(issuer.token("ann"));
        JWK next = TestIssuer.ecKey();
        String early = sign(next, header(next), issuer.claims("ann"));
        String largest = ("%" + ProviderClient.MAX_RESPONSE_BYTES + "s").formatted(new JWKSet(next));
        for (String answer : List.of("", "<html>", "null", "{}", "{\"keys\":{}}", "{\"keys\":[", largest + " ")) {
            issuer.routes.put("/keys", _ -> answer);
            assertRefused(early, Why.ISSUER_DOWN, "Try another node");
            verify(issuer.token("ann"));
        }
        issuer.routes.put("/keys", _ -> largest);
        verify(early);

        issuer.close();
        start();
        verify(early);
        start("url=" + issuer.url() + "/other");
        issuer.publish(next);
        assertRefused(with("iss", issuer.url() + "/other"), Why.ISSUER_DOWN, "known key");
    }

    @Test
    void theProviderMustHaveATrustedCertificateItsOwnNameAndHttps() throws IOException {
        try (ProviderClient untrusting = new ProviderClient(issuer.url(), "");
                ProviderClient misnamed = new ProviderClient(issuer.url() + "/", issuer.ca().toString())) {
            assertThatThrownBy(() -> untrusting.endpoint("jwks_uri")).hasMessageContaining("SSLHandshakeException");
            assertThatThrownBy(() -> misnamed.endpoint("jwks_uri")).hasMessageContaining("it calls itself");
            assertThatThrownBy(() -> misnamed.get(issuer.url().replace("https", "http"), Map.of()))
                    .hasMessageContaining("not an HTTPS URL");
        }
    }

    @Test
    void aFetchThatRanOutOfTimeGetsMoreAtTheNextTry() {
        start();
        GrowingLimit limit = new GrowingLimit(Duration.ofMillis(1), () -> 0);
        CompletableFuture<String> answer = new CompletableFuture<>();
        issuer.routes.put("/keys", _ -> answer.join());
        try {
            assertThatThrownBy(() -> started.getLast().issuers().getFirst().fetchKeys(limit))
                    .hasMessageContaining("did not answer");
            assertThat(Duration.ofNanos(limit.nanos())).hasMillis(2);
        } finally {
            answer.complete("");
        }
    }

    @Test
    void unknownKeysShareOneFetchAndKeepNoKnownKeyWaiting() {
        start(Duration.ofDays(1));
        verify(issuer.token("ann"));
        String forged = sign(issuer.key(), header(issuer.key()).keyID("unknown"), issuer.claims("eve"));
        List<CompletableFuture<Jwt>> waiting = new ArrayList<>();
        for (String address : List.of("here", "there")) {
            IntStream.range(0, JwtVerifier.MAX_WAITING / 2)
                    .forEach(_ -> waiting.add(started.getLast().verify(forged, address)));
            assertThat(started.getLast().verify(issuer.token("ann"), "elsewhere").join()).isNotNull();
            assertRefused(forged, Why.BUSY, "Too many");
        }
        assertThatThrownBy(started.getLast().verify(forged, "elsewhere")::join).hasMessageContaining("Too many");
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThat(issuer.fetches).hasValue(1);
    }

    @Test
    void aFileOfKeysReplacesTheProvider() throws IOException {
        start("keys-file=" + Files.writeString(folder.resolve("k"), issuer.keys() + "\r\n", StandardCharsets.UTF_16));
        verify(issuer.token("ann"));
        assertThat(issuer.fetches).hasValue(0);
    }

    @Test
    void onKubernetesTheNodesOwnTokenGivesTheIssuerAndOpensTheKeys() throws IOException {
        String own = issuer.sign(issuer.claims("node").issuer("cluster").audience("api"));
        issuer.routes.put("/openid/v1/jwks", call ->
                ("Bearer " + own).equals(call.getRequestHeaders().getFirst("Authorization")) ? issuer.keys() : "");
        String setting = "kubernetes-token-file=" + Files.writeString(folder.resolve("token"), own);
        start(setting);
        verify(with("iss", "cluster"));
        assertInvalid(own, "audience");
        assertThatThrownBy(() -> start(setting, "audience=api")).hasMessageContaining("tokens for the API server");
    }

    /** A token of an unknown key makes the node read the keys. */
    private void readKeys(Why result) {
        assertRefused(sign(issuer.key(), header(issuer.key()).keyID("unknown"), issuer.claims("eve")), result, "key");
    }

    @Test
    void aSetWithoutAUsableKeyEndsAllTokensAlsoAfterARestartInAnOutage() {
        String weak = TestIssuer.generate(new RSAKeyGenerator(1024, true)).toPublicJWK().toString();
        String edwards = "{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"" + "A".repeat(43) + "\"}";
        String forEncryption = issuer.key().toPublicJWK().toString().replace("{", "{\"use\":\"enc\",");
        start();
        for (String keys : List.of("", weak, edwards, forEncryption)) {
            issuer.routes.put("/keys", _ -> issuer.keys());
            Jwt known = verify(issuer.token("ann"));
            issuer.routes.put("/keys", _ -> "{\"keys\":[" + keys + "]}");
            readKeys(Why.UNAUTHENTICATED);
            assertThat(known.hasEnded(now * 1000)).as(keys).isTrue();
            assertInvalid(issuer.token("ann"), "known key");
        }
        issuer.routes.remove("/keys");
        start();
        assertRefused(issuer.token("ann"), Why.ISSUER_DOWN, "known key");
    }

    @Test
    void aWithdrawnKeyStaysAwayIfTheNewSetCannotBeSaved() throws IOException {
        start();
        String token = issuer.token("ann");
        verify(token);
        Files.createDirectory(folder.resolve("company.writing"));
        issuer.publish(TestIssuer.ecKey());
        verify(issuer.token("ann"));
        assertThat(folder.resolve("company")).exists();
        issuer.withdrawOldKeys();
        readKeys(Why.UNAUTHENTICATED);

        issuer.routes.remove("/keys");
        start();
        assertRefused(token, Why.ISSUER_DOWN, "known key");
    }

    @Test
    void anEmptiedFileOfKeysEndsItsTokensAndStillLetsTheNodeStart() throws IOException {
        Path file = Files.writeString(folder.resolve("k"), issuer.keys());
        start("keys-file=" + file);
        verify(issuer.token("ann"));
        Files.writeString(file, "{\"keys\":[]}");
        start("keys-file=" + file);
        readKeys(Why.UNAUTHENTICATED);
        assertInvalid(issuer.token("ann"), "known key");
    }

    @Test
    void unusableKeysDoNotHideAGoodOne() {
        issuer.routes.put("/keys", _ -> issuer.keys().replace("[", "[null,1,{},{\"kty\":\"RSA\"},{\"kty\":\"new\"},"));
        start();
        verify(issuer.token("ann"));
    }

    @Test
    void theKeysAgeOnlyWhileTheyCannotBeRead() {
        start();
        verify(issuer.token("ann"));
        IssuerKeys keys = started.getLast().sources().getFirst();
        issuer.routes.remove("/keys");
        readKeys(Why.ISSUER_DOWN);
        long later = now + 900;
        now = later;
        readKeys(Why.ISSUER_DOWN);
        assertThat(keys.ageSeconds()).isEqualTo(900);
        issuer.routes.put("/keys", _ -> issuer.keys());
        readKeys(Why.UNAUTHENTICATED);
        assertThat(keys.ageSeconds()).isZero();
    }

    @Test
    void onlyAPlainOriginOfTheTokenEndpointIsAllowedAndItOutlastsARestart() {
        start("sign-in=true");
        String longest = "https://" + "a.".repeat(123) + "invalid";
        for (String endpoint : List.of("https://*", "https://*.invalid/t", "https://a.invalid; script-src *", "data:",
                "https://a.invalid\r\nA: b", "https://a@b.invalid/", "https://a.invalid,b", "https://a.invalid:65536",
                "http://a.invalid/t", "http://localhost/t", "", longest + "a")) {
            issuer.announce(endpoint);
            readKeys(Why.UNAUTHENTICATED);
            assertThat(started.getLast().sources().getFirst().signInOrigins()).containsExactly(issuer.url());
        }
        issuer.announce(longest + ":8443/token; script-src *");
        readKeys(Why.UNAUTHENTICATED);
        issuer.routes.clear();
        start("sign-in=true");
        assertThat(started.getLast().sources().getFirst().signInOrigins())
                .containsExactly(issuer.url(), longest + ":8443");
        start();
        assertThat(started.getLast().sources().getFirst().signInOrigins()).isEmpty();
    }

    @Test
    void theKeyDecidesBetweenIssuersWithTheSameIss() throws IOException {
        JWK west = TestIssuer.ecKey();
        Path file = Files.writeString(folder.resolve("k"), new JWKSet(west).toString());
        start("west.url=" + issuer.url(), "west.audience=canvass", "west.keys-file=" + file);
        assertThat(verify(issuer.token("ann")).label()).isEqualTo("company/ann");
        assertThat(verify(sign(west, header(west), issuer.claims("ann"))).label()).isEqualTo("west/ann");
        assertThat(verify(sign(west, header(west).keyID(null), issuer.claims("ann"))).label()).isEqualTo("west/ann");
        assertInvalid(sign(TestIssuer.ecKey(), header(west), issuer.claims("ann")), "'company' or 'west'");
    }

    @Test
    void aClustersNewIssIsReadWithItsKeysAndTheFormerOneStillWorks() throws IOException {
        issuer.routes.put("/openid/v1/jwks", _ -> issuer.keys());
        Path file = Files.writeString(folder.resolve("token"), with("aud", "api"));
        start("kubernetes-token-file=" + file);
        assertInvalid(with("iss", "after"), "does not trust");
        Files.writeString(file, issuer.sign(issuer.claims("node").issuer("after").audience("api")));
        readKeys(Why.UNAUTHENTICATED);
        verify(with("iss", "after"));
        verify(issuer.token("ann"));
    }

    @Test
    void unusableSettingsAreRefusedByName() throws IOException {
        Path junk = Files.writeString(folder.resolve("junk"), "secret");
        for (String setting : List.of("url=", "url=http://login.invalid", "url=http://localhost.invalid", "audience=",
                "url=https://a:secret@login.invalid", "url=https://login.invalid?a", "scope=email", "ca-file=" + junk,
                "keys-file=" + junk, "kubernetes-token-file=" + junk, "ca-file=" + folder.resolve("missing"),
                "proxy=proxy.invalid:1", "proxy=http://a:secret@proxy.invalid:1", "proxy=http://proxy.invalid:65536")) {
            KvProperties settings = TestSettings.of("security.issuers.a.url=" + issuer.url(),
                    "security.issuers.a.audience=a", "security.issuers.a." + setting);
            assertThatThrownBy(() -> Issuer.all(settings.security()), "%s", setting)
                    .hasMessageStartingWith("kv.security.issuers.a." + setting.split("=", 2)[0])
                    .hasMessageNotContaining("secret");
        }
        assertThat(List.of("http://localhost:1", "http://127.0.0.2", "http://[::1]"))
                .allMatch(ProviderClient::isSecure);
    }
}
