package io.canvass.kv.server.tomcat.fast;

import java.util.function.Predicate;

import org.apache.tomcat.util.http.parser.Host;
import org.jspecify.annotations.Nullable;

/** Validates the Host header with Tomcat's parser, and remembers the last valid value seen on a connection. */
final class HostCheck {
    private static final int MAX_PORT = 65_535;

    private final Predicate<String> served;
    private @Nullable String lastValid;

    /** @param served its answer for a host may change at any time */
    HostCheck(Predicate<String> served) {
        this.served = served;
    }

    boolean accepts(String host) {
        return isValid(host) && served.test(host);
    }

    private boolean isValid(String host) {
        if (host.equals(lastValid)) {
            return true;
        }
        try {
            // The server accepts underscores, which are common in container names.
            int colon = Host.parse(host.replace('_', 'x'));
            String port = colon < 0 ? "80" : host.substring(colon + 1);
            if (!SimpleRequest.isSmallNumber(port) || Integer.parseInt(port) > MAX_PORT) {
                return false;
            }
        } catch (IllegalArgumentException _) {
            return false;
        }
        lastValid = host;
        return true;
    }
}
