package io.canvass.kv.server.tomcat;

import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.apache.tomcat.util.net.openssl.ciphers.OpenSSLCipherConfigurationParser;

/** Reads {@code server.ssl.ciphers} as Tomcat does, for other ports that share the setting. */
public final class CipherNames {
    private CipherNames() {}

    /** Adds the Java names of the ciphers that are given in OpenSSL's syntax. */
    public static Stream<String> withJavaNames(String[] ciphers) {
        String ofOpenSsl = Stream.of(ciphers).filter(name -> !name.startsWith("TLS_")).collect(Collectors.joining(":"));
        return Stream.concat(Stream.of(ciphers), OpenSSLCipherConfigurationParser.parseExpression(ofOpenSsl).stream());
    }
}
