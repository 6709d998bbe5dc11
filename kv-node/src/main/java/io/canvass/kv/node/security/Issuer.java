package io.canvass.kv.node.security;

import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.ProxySetting;
import io.canvass.kv.node.support.files.PemFiles;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.store.model.AuthValidity;
import io.canvass.raft.transport.GrowingLimit;

/**
 * An issuer whose settings are valid.
 *
 * @param iss the {@code iss} claim of its tokens when the node started
 */
public record Issuer(String name, String iss, KvProperties.Issuer settings, OwnerRule owners) {
    /** @throws InvalidSettingException if a setting or a file is unusable */
    public static List<Issuer> all(KvProperties.Security settings) {
        return settings.issuers().entrySet().stream().map(named -> of(named.getKey(), named.getValue())).toList();
    }

    /** Checks the settings and their files, but does not call the issuer. */
    public static Issuer of(String name, KvProperties.Issuer settings) {
        checkSettings(name, settings);
        var _ = read(name + ".ca-file", settings.caFile(), PemFiles::trusting);
        var _ = read(name + ".keys-file", settings.keysFile(), file -> PublishedKeys.parse(TextFile.read(file)));
        var _ = read(name + ".proxy-credentials-file", settings.proxyCredentialsFile(), TextFile::readLogin);
        Optional<JWTClaimsSet> own = read(
                name + ".kubernetes-token-file", settings.kubernetesTokenFile(), file -> claims(TextFile.read(file)));
        if (own.filter(claims -> claims.getAudience().contains(settings.audience())).isPresent()) {
            throw invalid(name + ".audience", settings.audience(),
                    "tokens for the API server have that audience", "use another, such as canvass");
        }
        // Each cluster has its own issuer URL, which the node may not be able to reach.
        return new Issuer(name, own.map(JWTClaimsSet::getIssuer).orElse(settings.url()), settings,
                OwnerRule.of(settings));
    }

    /** Like {@link #of}, but does not read the files. */
    public static void checkSettings(String name, KvProperties.Issuer settings) {
        if (!AuthValidity.isIssuerName(name)) {
            throw invalid("NAME", name, "that is not an issuer's name", "use 1 to 32 lowercase letters, digits or '-'");
        }
        if (!ProviderClient.isSecure(settings.url()) || settings.url().matches(".*[?#].*")) {
            throw invalid(name + ".url", settings.url().replaceFirst("//.*@", "//...@"),
                    "an issuer needs an https:// URL without a password or query",
                    "use its tokens' iss claim. Plain HTTP is allowed only on loopback");
        }
        if (settings.audience().isBlank()) {
            throw invalid(name + ".audience", "", "tokens for other services must be refused",
                    "set it to the aud claim of the tokens for this cluster");
        }
        if (!List.of(settings.scope().split(" ", -1)).contains("openid")) {
            throw invalid(name + ".scope", settings.scope(), "a sign-in needs an ID token",
                    "include openid, and separate the scopes with spaces");
        }
        if (Boolean.TRUE.equals(settings.singleTenant()) && OwnerRule.of(settings).isShared()) {
            throw invalid(name + ".single-tenant", "true", settings.url() + " signs tokens for many tenants",
                    "remove the setting, and name the owner in each identity");
        }
        for (String claim : settings.ownerClaims()) {
            if (claim.isBlank() || JwtClaims.COMMON.contains(claim)) {
                throw invalid(name + ".owner-claims", claim, "that claim does not tell tenants apart",
                        "name a claim whose value the issuer gives to only one tenant");
            }
        }
        ProxySetting.check(
                KvProperties.Issuer.PREFIX + "." + name + ".", settings.proxy(), settings.proxyCredentialsFile());
    }

    private static <T> Optional<T> read(String setting, String file, TextFile.Reading<T> reading) {
        try {
            return file.isEmpty() ? Optional.empty() : Optional.of(reading.read(Path.of(file)));
        } catch (IOException e) {
            throw invalid(setting, file, "it cannot be used (" + TextFile.reason(e) + ")", "correct the file or path");
        }
    }

    private static InvalidSettingException invalid(String setting, String value, String problem, String remedy) {
        return new InvalidSettingException(KvProperties.Issuer.PREFIX + "." + setting, value, problem, remedy);
    }

    /** Reads a token that this process has received for its own use. It does not verify the token. */
    public static JWTClaimsSet claims(String token) throws IOException {
        try {
            JWTClaimsSet claims = SignedJWT.parse(token).getJWTClaimsSet();
            if (token.matches("[\\w.-]+") && claims.getIssuer() != null && claims.getExpirationTime() != null) {
                return claims;
            }
        } catch (ParseException _) {
            // Drop the exception, because its message might quote the token.
        }
        throw new IOException("it has no JWT with an issuer and an expiry");
    }

    /** A Kubernetes cluster can change its {@code iss}, which then shows in the node's next token. Blocks. */
    String currentIss() throws IOException {
        String file = settings.kubernetesTokenFile();
        return file.isEmpty() ? iss : claims(TextFile.read(Path.of(file))).getIssuer();
    }

    /** Reads all files again, because Kubernetes replaces them. Blocks. */
    PublishedKeys fetchKeys(GrowingLimit limit) throws IOException {
        if (!settings.keysFile().isEmpty()) {
            return PublishedKeys.parse(TextFile.read(Path.of(settings.keysFile())));
        }
        ProviderProxy proxy = ProviderProxy.of(settings);
        try (ProviderClient provider = new ProviderClient(settings.url(), settings.caFile(), proxy, limit)) {
            if (settings.kubernetesTokenFile().isEmpty()) {
                PublishedKeys read = PublishedKeys.parse(provider.get(provider.endpoint("jwks_uri"), Map.of()));
                return new PublishedKeys(read.keys(), provider.findEndpoint("token_endpoint").orElse(""));
            }
            String token = TextFile.read(Path.of(settings.kubernetesTokenFile()));
            // The JDK's error for an invalid header would reveal the file's content.
            var _ = claims(token);
            Map<String, String> headers = Map.of("Authorization", "Bearer " + token);
            return PublishedKeys.parse(provider.get(provider.below("/openid/v1/jwks"), headers));
        }
    }
}
