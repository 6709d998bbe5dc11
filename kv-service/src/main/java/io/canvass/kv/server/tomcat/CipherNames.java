package io.canvass.kv.server.tomcat;

import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.tls.TlsLimits;
import org.apache.tomcat.util.net.openssl.ciphers.OpenSSLCipherConfigurationParser;

/** Reads {@code server.ssl.ciphers} as Tomcat does, for other ports that share the setting. */
public final class CipherNames {
    public static final TlsLimits LIMITS = new TlsLimits(CipherNames::withJavaNames);

    private CipherNames() {}

    /** Adds the Java names of the ciphers that are given in OpenSSL's syntax. */
    private static Stream<String> withJavaNames(String[] lists) {
        String[] ciphers = String.join(":", lists).split("[:,\\s]+", -1);
        String ofOpenSsl = Stream.of(ciphers).filter(name -> !name.startsWith("TLS_")).collect(Collectors.joining(":"));
        return Stream.concat(Stream.of(ciphers), OpenSSLCipherConfigurationParser.parseExpression(ofOpenSsl).stream());
    }
}
