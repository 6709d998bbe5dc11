package io.canvass.kv.node.security;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

import io.canvass.kv.node.config.KvProperties;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a browser may send a write, from the headers that a page cannot forge. It trusts the {@code Host}
 * header, so the {@link HostRule} comes first.
 *
 * @param trusted origins in lower case
 */
public record OriginRule(Set<String> trusted) {
    public static OriginRule of(KvProperties.Security security) {
        return new OriginRule(
                security.trustedOrigins().stream().map(OriginRule::lowerCase).collect(Collectors.toUnmodifiableSet()));
    }

    public boolean allows(@Nullable String site, @Nullable String originHeader, @Nullable String hostHeader) {
        String origin = lowerCase(originHeader);
        if (trusted.contains(origin)) {
            return true;
        }
        if (site != null && !site.isEmpty()) {
            return site.equals("same-origin") || site.equals("none");
        }
        if (origin.isEmpty()) {
            return true;
        }
        // Browsers omit Sec-Fetch-Site for plain HTTP to a name.
        String host = lowerCase(hostHeader);
        return origin.equals("https://" + host) || origin.equals("http://" + host);
    }

    private static String lowerCase(@Nullable String text) {
        return text == null ? "" : text.toLowerCase(Locale.ROOT);
    }
}
