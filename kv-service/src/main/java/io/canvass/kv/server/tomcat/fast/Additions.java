package io.canvass.kv.server.tomcat.fast;

import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import jakarta.servlet.ServletRequestAttributeListener;
import jakarta.servlet.ServletRequestListener;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.Valve;
import org.apache.catalina.authenticator.NonLoginAuthenticator;
import org.apache.catalina.core.StandardHost;
import org.apache.tomcat.util.descriptor.web.FilterMap;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;

/** Finds what an application has added to Tomcat's handling of requests. The fast path would skip it. */
final class Additions {
    /** The fast path does the work of these, or leaves the requests that concern them to Tomcat. */
    private static final Set<String> OWN_VALVES = Set.of(
            "io.canvass.kv.server.tomcat.UnreadBodies",
            "io.canvass.kv.server.tomcat.RequestScopes",
            "io.canvass.kv.server.tomcat.ProblemErrorReportValve",
            "io.canvass.kv.server.tomcat.UnknownHosts",
            "io.canvass.kv.server.tomcat.CrossOriginWrites");

    private Additions() {}

    /** Describes each addition for the log. */
    static Stream<String> of(Context context) {
        Container api = context.findChild(context.findServletMapping("/v1/*"));
        return Stream.of(
                        Stream.of(context.findFilterMaps())
                                .filter(map -> !isKnown(map, context))
                                .map(map -> "the filter " + map.getFilterName()),
                        Stream.of(context.getApplicationEventListeners())
                                .filter(each -> each instanceof ServletRequestListener || each instanceof ServletRequestAttributeListener)
                                .map(listener -> "the listener " + listener.getClass().getName()),
                        Stream.iterate(api, Objects::nonNull, Container::getParent)
                                .flatMap(container -> Stream.of(container.getPipeline().getValves()))
                                .filter(valve -> !isKnown(valve))
                                .map(valve -> "the valve " + valve.getClass().getName()),
                        Stream.of(context.findConstraints()).map(_ -> "a security constraint"),
                        Stream.of(context.findServletMappings())
                                .filter(pattern -> pattern.startsWith("/v1/") && !pattern.equals("/v1/*"))
                                .map(pattern -> "the servlet at " + pattern),
                        Stream.of(context.getParent(), context.getParent().getParent())
                                .filter(container -> container.findChildren().length > 1)
                                .map(_ -> "several hosts or web applications"))
                .flatMap(Function.identity());
    }

    /** A filter of Spring MVC's servlet never sees the API. Tomcat's WebSocket filter acts only on an Upgrade header. */
    private static boolean isKnown(FilterMap map, Context context) {
        boolean onlySpring = !map.getMatchAllUrlPatterns() && !map.getMatchAllServletNames() && map.getURLPatterns().length == 0
                && Stream.of(map.getServletNames()).allMatch(DispatcherServletAutoConfiguration.DEFAULT_DISPATCHER_SERVLET_BEAN_NAME::equals);
        return onlySpring || context.findFilterDef(map.getFilterName()).getFilterClass().equals("org.apache.tomcat.websocket.server.WsFilter");
    }

    /** Tomcat's core valves only pass a request on, and so does its default authenticator without a constraint. */
    private static boolean isKnown(Valve valve) {
        Class<?> type = valve.getClass();
        return type == NonLoginAuthenticator.class
                || type.getPackageName().equals(StandardHost.class.getPackageName())
                || OWN_VALVES.contains(type.getName());
    }
}
