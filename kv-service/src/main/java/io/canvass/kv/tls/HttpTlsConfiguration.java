package io.canvass.kv.tls;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ssl.SslBundleRegistrar;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Replaces Spring Boot's bundle registry, which reloads files without validating them. */
@Configuration(proxyBeanMethods = false)
public class HttpTlsConfiguration {
    /**
     * @param ofClients the name of the HTTP port's bundle, or empty
     * @param ofPeers the name of the peer port's bundle, or empty
     */
    @Bean
    DefaultSslBundleRegistry sslBundleRegistry(
            @Value("${server.ssl.bundle:}") String ofClients,
            @Value("${kv.peer.tls.bundle:}") String ofPeers,
            ObjectProvider<SslBundleRegistrar> registrars) {
        DefaultSslBundleRegistry bundles = new CheckedBundles(ofClients, ofPeers);
        registrars.orderedStream().forEach(registrar -> registrar.registerBundles(bundles));
        return bundles;
    }
}
