package io.canvass.spring;

import java.io.FileNotFoundException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.canvass.client.CanvassClient;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.util.ResourceUtils;
import org.springframework.util.StringUtils;

/**
 * The client's settings.
 *
 * @param nodes URLs of the nodes, such as http://kv-1:8080.
 * @param token Secret of a token, for a cluster with authentication.
 * @param timeout Time limit of a call, all attempts included.
 * @param sslBundle Name of the SSL bundle for HTTPS.
 */
@ConfigurationProperties("canvass")
public record CanvassProperties(
        @DefaultValue List<String> nodes, @Nullable String token, @DefaultValue("10s") Duration timeout, @Nullable String sslBundle) {

    /** A builder with these settings. It uses no beans, because configuration is imported before they exist. */
    public CanvassClient.Builder clientBuilder(Binder binder) {
        CanvassClient.Builder builder = CanvassClient.builder().nodes(nodes.toArray(String[]::new)).timeout(timeout);
        if (token != null) {
            builder.token(token);
        }
        String tokenFile = binder.bind("canvass.token-file", String.class).orElseGet(() -> "");
        if (StringUtils.hasText(tokenFile)) {
            builder.tokenFile(path(tokenFile));
        }
        if (StringUtils.hasText(sslBundle)) {
            builder.sslContext(bundle(binder).createSslContext());
        }
        if (binder.bind("canvass.jdk-http-client-only", Boolean.class).orElseGet(() -> false)) {
            builder.jdkHttpClientOnly();
        }
        return builder;
    }

    private static Path path(String location) {
        try {
            return ResourceUtils.getFile(location).toPath();
        } catch (FileNotFoundException | InvalidPathException e) {
            throw new IllegalArgumentException("canvass.token-file is \"" + location + "\", which is not a file", e);
        }
    }

    private SslBundle bundle(Binder binder) {
        SslProperties.Bundles bundles = binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
        return Optional.ofNullable(bundles.getPem().get(sslBundle))
                .map(PropertiesSslBundle::get)
                .or(() -> Optional.ofNullable(bundles.getJks().get(sslBundle)).map(PropertiesSslBundle::get))
                .orElseThrow(() -> new IllegalArgumentException(
                        "canvass.ssl-bundle is \"" + sslBundle + "\", but spring.ssl.bundle has no bundle of that name"));
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "CanvassProperties" + nodes;
    }
}
