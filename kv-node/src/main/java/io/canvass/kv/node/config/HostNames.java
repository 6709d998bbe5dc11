package io.canvass.kv.node.config;

import java.net.InetAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Validates hosts in settings. A host is a name (underscores and a trailing dot are allowed), an IPv4 address, or an
 * IPv6 address in brackets.
 */
public final class HostNames {
    private static final int MOST_CHARACTERS = 253;
    private static final Pattern LABELS = Pattern.compile("[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*\\.?");
    private static final Pattern NUMBERS = Pattern.compile("[0-9.]+");
    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(\\.(?!$)|$)){4}");

    private HostNames() {}

    /** Returns why the host is invalid, as part of a sentence, or empty if it is valid. */
    static Optional<String> problem(String host) {
        if (host.startsWith("[")) {
            return isIpv6(host) ? Optional.empty() : Optional.of("\"" + host + "\" is not an IPv6 address in brackets");
        }
        if (NUMBERS.matcher(host).matches()) {
            return IPV4.matcher(host).matches()
                    ? Optional.empty()
                    : Optional.of("\"" + host + "\" is neither a host name nor a valid IPv4 address");
        }
        return host.length() <= MOST_CHARACTERS && LABELS.matcher(host).matches()
                ? Optional.empty()
                : Optional.of("\"" + host + "\" is not a valid host name");
    }

    private static boolean isIpv6(String host) {
        String address = host.substring(1, host.length() - 1);
        return host.endsWith("]") && address.indexOf(':') >= 0 && literal(address).isPresent();
    }

    /** Decides from the text alone, without a DNS lookup. */
    public static boolean isLoopback(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        return name.equals("localhost")
                || name.equals("localhost.")
                || literal(bare(host)).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /** Whether the host means all interfaces, like 0.0.0.0. */
    static boolean isWildcard(String host) {
        return literal(bare(host)).filter(InetAddress::isAnyLocalAddress).isPresent();
    }

    /** Adds brackets to an IPv6 address. */
    static String bracketed(String host) {
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    /** Removes the brackets from an IPv6 address. */
    static String bare(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    private static Optional<InetAddress> literal(String address) {
        try {
            return Optional.of(InetAddress.ofLiteral(address));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
