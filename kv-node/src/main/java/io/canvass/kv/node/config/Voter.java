package io.canvass.kv.node.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One item of {@code kv.cluster.voters}.
 *
 * @param host a name or an address; IPv6 addresses are in brackets
 * @param httpUrl the base URL of the HTTP API without a trailing slash, if the item has one
 */
record Voter(String id, String host, int port, Optional<URI> httpUrl) {
    static final String PROPERTY = "kv.cluster.voters";
    static final String ID_PATTERN = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";
    private static final String FORM = "id@host:peerPort or id@host:peerPort=httpUrl";
    private static final int MAX_PORT = 65_535;
    private static final String ADDRESS_PATTERN = "(?<host>\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]+):(?<port>[0-9]{1,5})";
    private static final Pattern ADDRESS = Pattern.compile(ADDRESS_PATTERN);
    private static final Pattern ITEM =
            Pattern.compile("(?<id>" + ID_PATTERN + ")@" + ADDRESS_PATTERN + "(=(?<url>.+))?");

    private static final Pattern BARE_IPV6 = Pattern.compile(ID_PATTERN + "@[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f.:]*(=.*)?");
    private static final Pattern AUTHORITY = Pattern.compile("(?<host>[^:]+)(:(?<port>[0-9]{1,5}))?");

    /** @throws InvalidSettingException if the item is malformed */
    static Voter parse(String item) {
        Matcher matcher = ITEM.matcher(item.strip());
        if (!matcher.matches()) {
            throw BARE_IPV6.matcher(item.strip()).matches()
                    ? malformed(item, "an IPv6 address needs brackets", "use a value such as kv-0@[fd00::1]:9080")
                    : malformed(item, "an item must have the form " + FORM, "use a value such as kv-0@kv-0.example.net:9080");
        }
        HostNames.problem(matcher.group("host")).ifPresent(problem -> {
            throw malformed(item, problem, "correct it");
        });
        int port = Integer.parseInt(matcher.group("port"));
        if (!isPort(port)) {
            throw malformed(item, "its port is not between 1 and " + MAX_PORT, "correct the port");
        }
        return new Voter(
                matcher.group("id"), matcher.group("host"), port, Optional.ofNullable(matcher.group("url")).map(url -> url(item, url)));
    }

    String address() {
        return host + ":" + port;
    }

    /** Accepts host:port with a nonzero port. An IPv6 address needs brackets. */
    static boolean isAddress(String text) {
        Matcher matcher = ADDRESS.matcher(text);
        return matcher.matches()
                && isPort(Integer.parseInt(matcher.group("port")))
                && HostNames.problem(matcher.group("host")).isEmpty();
    }

    /** Returns the base URL without a trailing slash, or empty if the text is invalid. */
    static Optional<URI> baseUrl(String text) {
        try {
            URI url = new URI(text.endsWith("/") ? text.substring(0, text.length() - 1) : text);
            boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            boolean base = http && namesHost(url) && url.getQuery() == null && url.getFragment() == null;
            return base ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /** {@link URI#getHost} returns null for names with underscores. */
    private static boolean namesHost(URI url) {
        if (url.getHost() != null) {
            return HostNames.problem(url.getHost()).isEmpty() && url.getPort() <= MAX_PORT;
        }
        Matcher matcher = AUTHORITY.matcher(Objects.requireNonNullElse(url.getRawAuthority(), ""));
        return matcher.matches()
                && HostNames.problem(matcher.group("host")).isEmpty()
                && (matcher.group("port") == null || Integer.parseInt(matcher.group("port")) <= MAX_PORT);
    }

    private static boolean isPort(int port) {
        return port >= 1 && port <= MAX_PORT;
    }

    private static URI url(String item, String text) {
        return baseUrl(text).orElseThrow(() -> malformed(
                item, "\"" + text + "\" is not the base URL of an HTTP API", "use a URL such as http://kv-0.example.net:8080"));
    }

    private static InvalidSettingException malformed(String item, String problem, String remedy) {
        return new InvalidSettingException(PROPERTY, item, problem, remedy);
    }
}
