package io.canvass.kv.node.security;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.node.config.HostNames;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.ProxySetting;
import io.canvass.kv.node.support.files.TextFile;
import org.springframework.util.StringUtils;

/** The HTTP proxy, if any, through which a provider is called. It sees only TLS tunnels. */
final class ProviderProxy extends ProxySelector {
    private final Function<URI, List<Proxy>> routes;
    private final Optional<String> login;

    private ProviderProxy(Function<URI, List<Proxy>> routes, Optional<String> login) {
        this.routes = routes;
        this.login = login;
    }

    /** For a node. Java's own proxy does not apply to the API server, which is inside the cluster. */
    static ProviderProxy of(KvProperties.Issuer settings) throws IOException {
        if (settings.proxy().isEmpty()) {
            return settings.kubernetesTokenFile().isEmpty()
                    ? ofJava()
                    : new ProviderProxy(_ -> List.of(Proxy.NO_PROXY), Optional.empty());
        }
        String file = settings.proxyCredentialsFile();
        Optional<String> login = file.isEmpty() ? Optional.empty() : Optional.of(TextFile.readLogin(Path.of(file)));
        return through(settings.proxy(), login, _ -> false);
    }

    /** For kvctl, which reads the variables of curl, unless Java has its own proxy. */
    static ProviderProxy ofVariables(Map<String, String> variables) throws IOException {
        String value = variable(variables, "https_proxy").replaceFirst("(?i)^http://", "");
        if (value.isEmpty() || System.getProperty("https.proxyHost") != null) {
            return ofJava();
        }
        List<String> direct = Stream.of(variable(variables, "no_proxy").toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
                .map(name -> name.replaceFirst("^\\*?\\.", ""))
                .filter(name -> !name.isEmpty())
                .toList();
        if (direct.contains("*")) {
            return ofJava();
        }
        int at = value.lastIndexOf('@');
        String url = "http://" + value.substring(at + 1);
        if (!ProxySetting.isUrl(url) || Pattern.compile("://|%(?!\\p{XDigit}{2})").matcher(value).find()) {
            throw new IOException("HTTPS_PROXY must have the form http://HOST:PORT or http://USER:PASSWORD@HOST:PORT");
        }
        Optional<String> login = at < 0
                ? Optional.empty()
                : Optional.of(StringUtils.uriDecode(value.substring(0, at), StandardCharsets.UTF_8));
        return through(url, login, host -> HostNames.isLoopback(host)
                || direct.stream().anyMatch(name -> ("." + host).endsWith("." + name)));
    }

    private static String variable(Map<String, String> variables, String name) {
        String lower = variables.getOrDefault(name, "");
        return (lower.isBlank() ? variables.getOrDefault(name.toUpperCase(Locale.ROOT), "") : lower).strip();
    }

    private static ProviderProxy ofJava() {
        return new ProviderProxy(ProxySelector.getDefault()::select, Optional.empty());
    }

    private static ProviderProxy through(String url, Optional<String> login, Predicate<String> isDirect) {
        URI address = URI.create(url);
        Proxy proxy =
                new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(address.getHost(), address.getPort()));
        return new ProviderProxy(uri -> List.of(
                uri.getScheme().equals("http") || isDirect.test(uri.getHost().toLowerCase(Locale.ROOT))
                        ? Proxy.NO_PROXY
                        : proxy), login);
    }

    /** The header for the proxy of this request. Java sends it only with CONNECT. */
    Optional<String> authorization(URI uri) {
        return address(uri).flatMap(_ -> login)
                .map(text -> "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** The host and port of the proxy of this request. */
    Optional<String> address(URI uri) {
        return select(uri).getFirst().address() instanceof InetSocketAddress proxy
                ? Optional.of(proxy.getHostString() + ":" + proxy.getPort())
                : Optional.empty();
    }

    @Override
    public List<Proxy> select(URI uri) {
        return routes.apply(uri);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress address, IOException failure) {
        // There is no second proxy to choose.
    }
}
