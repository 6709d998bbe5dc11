package io.canvass.kv.tools.cli;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates node URLs and chooses among them. Java's HTTP client rejects host names with underscores, so those are
 * replaced with their IP address.
 */
public final class NodeUrls {
    private static final Pattern UNUSUAL = Pattern.compile("(?<host>[A-Za-z0-9._-]+)(?<port>:[0-9]{1,5})?");
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MAX_SECOND_ROUND = Duration.ofMinutes(2);

    private NodeUrls() {}

    /**
     * Returns the first ready node, or else the first that answers. A single node is not probed. Choosing before the
     * request means that a change is sent only once.
     *
     * @param timeout the nodes share up to two minutes of it in a second round, if none has answered a short probe
     * @throws ToolException if none of several nodes answers
     */
    public static URI choose(List<URI> urls, Credentials access, Duration timeout) {
        return choose(urls, access, timeout, PROBE_TIMEOUT, MAX_SECOND_ROUND);
    }

    static URI choose(List<URI> urls, Credentials access, Duration timeout, Duration firstProbe, Duration maxRound) {
        Duration round = timeout.compareTo(maxRound) < 0 ? timeout : maxRound;
        return urls.size() == 1 ? urls.getFirst() : probe(urls, access, firstProbe, round.dividedBy(urls.size()));
    }

    private static URI probe(List<URI> urls, Credentials access, Duration limit, Duration longest) {
        List<URI> unready = new ArrayList<>();
        StringBuilder failures = new StringBuilder("None of the " + urls.size() + " nodes answers.");
        for (URI url : urls) {
            try (ClusterClient node = new ClusterClient(url, limit, access)) {
                if (node.getAnyStatus("/readyz").status() == 200) {
                    return url;
                }
                unready.add(url);
            } catch (ToolException e) {
                if (e.exitStatus() != ExitStatus.UNAVAILABLE) {
                    throw e;
                }
                failures.append("\n  ").append(e.getMessage());
            }
        }
        if (unready.isEmpty() && limit.compareTo(longest) < 0) {
            return probe(urls, access, longest, longest);
        }
        return unready.stream().findFirst().orElseThrow(() -> new ToolException(ExitStatus.UNAVAILABLE, failures.toString()));
    }

    /** @throws ToolException if the list is empty or has an invalid URL */
    public static void require(List<URI> urls) {
        if (urls.isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "--url or KVCTL_URL names no node.");
        }
        urls.forEach(NodeUrls::require);
    }

    /** @throws ToolException if the URL is not a valid HTTP or HTTPS URL */
    public static void require(URI url) {
        boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
        String authority = url.getRawAuthority();
        boolean named = url.getHost() != null || (authority != null && UNUSUAL.matcher(authority).matches());
        if (!http || !named || url.getRawQuery() != null || url.getPort() > 0xffff) {
            throw invalid(url.toString());
        }
    }

    static URI parse(String url) {
        try {
            return URI.create(url);
        } catch (IllegalArgumentException _) {
            throw invalid(url);
        }
    }

    private static ToolException invalid(String url) {
        return new ToolException(ExitStatus.USAGE, "'" + url + "' is not the URL of a node. Use a URL such as http://kv-1.example.net:8080.");
    }

    /**
     * Returns an equivalent URL that Java's HTTP client accepts.
     *
     * @throws ToolException if the name cannot be resolved, or cannot be checked against a certificate
     */
    static URI forClient(URI url) {
        if (url.getHost() != null) {
            return url;
        }
        Matcher named = UNUSUAL.matcher(Objects.requireNonNullElse(url.getRawAuthority(), ""));
        if (!named.matches()) {
            throw invalid(url.toString());
        }
        if ("https".equals(url.getScheme())) {
            throw new ToolException(ExitStatus.USAGE, "The host in " + url + " cannot be checked against a"
                    + " certificate, because it is not a valid DNS host name. Nothing was done. Use another name or"
                    + " the IP address.");
        }
        try {
            String address = InetAddress.getByName(named.group("host")).getHostAddress();
            String host = address.indexOf(':') >= 0 ? "[" + address + "]" : address;
            String port = named.group("port") == null ? "" : named.group("port");
            return URI.create(url.toString().replaceFirst(Pattern.quote(named.group()), Matcher.quoteReplacement(host + port)));
        } catch (UnknownHostException e) {
            throw new ToolException(ExitStatus.UNAVAILABLE, "The host in " + url + " cannot be resolved. Nothing was done.");
        }
    }
}
