package io.canvass.kv.server.tomcat;

import io.canvass.kv.node.security.tls.TlsLimits;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.AbstractConfigurableWebServerFactory;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Gives Tomcat bundles that have the limits of their port. */
@Configuration(proxyBeanMethods = false)
class TomcatTls {
    @Bean
    TlsLimits tlsLimits() {
        return CipherNames.LIMITS;
    }

    @Bean
    WebServerFactoryCustomizer<AbstractConfigurableWebServerFactory> apiTlsLimits() {
        return factory -> limit("server.ssl", factory);
    }

    /** Call it after Spring Boot's customizers, which set the port's settings and the bundles. */
    static void limit(String prefix, AbstractConfigurableWebServerFactory factory) {
        Ssl ssl = factory.getSsl();
        SslBundles bundles = factory.getSslBundles();
        if (ssl != null && ssl.isEnabled() && bundles != null) {
            var _ = CipherNames.LIMITS.open(prefix, ssl, bundles);
            factory.setSslBundles(CipherNames.LIMITS.view(prefix, ssl, bundles));
        }
    }
}
