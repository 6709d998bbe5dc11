package io.canvass.kv.node.security.tls;

import java.util.Optional;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ssl.SslBundleRegistrar;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.web.server.Ssl;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Replaces Spring Boot's bundle registry, which reloads files without validating them. */
@Configuration(proxyBeanMethods = false)
public class HttpTlsConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(HttpTlsConfiguration.class);

    /**
     * @param ofClients the name of the HTTP port's bundle, or empty
     * @param ofPeers the name of the peer port's bundle, or empty
     */
    @Bean
    CheckedBundles sslBundleRegistry(
            @Value("${server.ssl.bundle:}") String ofClients,
            @Value("${kv.peer.tls.bundle:}") String ofPeers,
            ObjectProvider<SslBundleRegistrar> registrars,
            Environment environment) {
        CheckedBundles bundles = new CheckedBundles(ofClients, ofPeers);
        registrars.orderedStream().forEach(registrar -> register(registrar, bundles));
        HttpBundles.settings(environment).forEach((prefix, ssl) -> HttpBundles.open(prefix, ssl, bundles));
        HttpBundles.warnings(environment).forEach(LOG::warn);
        return bundles;
    }

    @Bean
    LoadedCertificates loadedCertificates(
            @Value("${kv.peer.tls.bundle:}") String ofPeers, CheckedBundles bundles, Environment environment) {
        Optional<Ssl> http = Optional.ofNullable(HttpBundles.settings(environment).get("server.ssl"));
        return new LoadedCertificates(http, ofPeers, bundles);
    }

    /** Registers the configured bundles. If a file cannot be loaded or watched, the failure names the setting. */
    public static void register(SslBundleRegistrar registrar, DefaultSslBundleRegistry bundles) {
        try {
            registrar.registerBundles(bundles);
        } catch (RuntimeException e) {
            throw HttpBundles.refused("spring.ssl.bundle", "set", e);
        }
    }
}
