package io.canvass.kv.server.tomcat;

import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.security.tls.TlsLimits;
import org.apache.tomcat.util.net.openssl.ciphers.OpenSSLCipherConfigurationParser;

/** Reads {@code server.ssl.ciphers} as Tomcat does, for other ports that share the setting. */
public final class CipherNames implements TlsLimits.CipherSyntax {
    public static final TlsLimits LIMITS = new TlsLimits(new CipherNames());

    private CipherNames() {}

    @Override
    public Stream<String> withJavaNames(String[] lists) {
        String[] ciphers = String.join(":", lists).split("[:,\\s]+", -1);
        String ofOpenSsl = Stream.of(ciphers).filter(name -> !name.startsWith("TLS_")).collect(Collectors.joining(":"));
        return Stream.concat(Stream.of(ciphers), OpenSSLCipherConfigurationParser.parseExpression(ofOpenSsl).stream());
    }
}
