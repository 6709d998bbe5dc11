package io.canvass.kv.server;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.kv.http.request.Endpoint;
import org.springframework.http.server.PathContainer;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

/** Finds the most specific endpoint for a raw path, regardless of registration order. Immutable. */
final class RouteTable {
    private final List<Route> routes;
    private final List<ControlRoute> controlRoutes;
    /** The first two segments of each data path, such as {@code /v1/kv/}. */
    private final List<String> dataRoots;

    RouteTable(List<Endpoint> endpoints) {
        Map<String, Endpoint> byTemplate = new LinkedHashMap<>();
        endpoints.forEach(endpoint -> byTemplate.merge(endpoint.template(), endpoint, Endpoint::and));
        routes = byTemplate.values().stream()
                .filter(endpoint -> !endpoint.isControl())
                .map(Route::of)
                .sorted(Comparator.comparing(Route::isPattern)
                        .thenComparing(route -> route.suffix.isEmpty())
                        .thenComparingInt(route -> -route.prefix.length()))
                .toList();
        controlRoutes = byTemplate.values().stream()
                .filter(Endpoint::isControl)
                .map(endpoint -> new ControlRoute(PathPatternParser.defaultInstance.parse(endpoint.template()), endpoint))
                .sorted(Comparator.comparing(ControlRoute::pattern))
                .toList();
        dataRoots = routes.stream().map(route -> route.prefix.replaceFirst("^(/[^/]+/[^/]+).*", "$1/")).distinct().toList();
    }

    Optional<Endpoint> find(String rawPath) {
        for (Route route : routes) {
            if (route.matches(rawPath)) {
                return Optional.of(route.endpoint);
            }
        }
        return findControl(rawPath);
    }

    private Optional<Endpoint> findControl(String rawPath) {
        PathContainer path;
        try {
            path = PathContainer.parsePath(rawPath);
        } catch (IllegalArgumentException _) {
            // Tomcat does not validate the percent-encoding after a semicolon.
            return Optional.empty();
        }
        return controlRoutes.stream().filter(route -> route.pattern.matches(path)).map(ControlRoute::endpoint).findFirst();
    }

    /** Whether a path lies under a data prefix such as {@code /v1/auth}, even if no endpoint serves it. */
    boolean isUnderDataRoot(String decodedPath) {
        return dataRoots.stream().anyMatch((decodedPath + "/")::startsWith);
    }

    List<Endpoint> endpoints() {
        return Stream.concat(routes.stream().map(Route::endpoint), controlRoutes.stream().map(ControlRoute::endpoint)).toList();
    }

    /** Matched segment by segment, after decoding. */
    private record ControlRoute(PathPattern pattern, Endpoint endpoint) {}

    private record Route(String prefix, String suffix, boolean isPattern, Endpoint endpoint) {
        static Route of(Endpoint endpoint) {
            String template = endpoint.template();
            int open = template.indexOf('{');
            return open < 0
                    ? new Route(template, "", false, endpoint)
                    : new Route(
                            template.substring(0, open), template.substring(template.indexOf('}') + 1), true, endpoint);
        }

        boolean matches(String rawPath) {
            return isPattern
                    ? rawPath.length() >= prefix.length() + suffix.length()
                            && rawPath.startsWith(prefix)
                            && rawPath.endsWith(suffix)
                    : rawPath.equals(prefix);
        }
    }
}
