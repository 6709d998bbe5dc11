package io.canvass.kv.server;

import java.util.Set;

import io.canvass.kv.console.ConsoleRequests;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.ObservationRegistry;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.http.server.observation.DefaultServerRequestObservationConvention;
import org.springframework.http.server.observation.ServerRequestObservationContext;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.filter.RequestContextFilter;
import org.springframework.web.filter.ServerHttpObservationFilter;

/**
 * Registers the API's servlet. Spring MVC's overhead per request exceeds the whole cost of reading a key, so Spring MVC's
 * servlet and filters serve only the actuator.
 */
@Configuration(proxyBeanMethods = false)
class ApiServlets {
    /** The empty pattern matches only the root path. */
    private static final String[] PATHS = {
        "/v1/*", "/problems/*", ConsoleRequests.ROOT + "/*", ApiDescription.JSON_PATH, ApiDescription.YAML_PATH, ""
    };

    @Bean
    ServletRegistrationBean<KvServlet> kvServlet(ObjectProvider<KvRoutes> routes) {
        return new ServletRegistrationBean<>(new KvServlet(SingletonSupplier.of(routes::getObject)), PATHS);
    }

    /** Replaces Boot's filter, which covers every path. {@link RequestTimers} times the API. */
    @Bean
    FilterRegistrationBean<ServerHttpObservationFilter> observationFilter(ObjectProvider<ObservationRegistry> registry) {
        return forSpringOnly(new ServerHttpObservationFilter(
                registry.getIfAvailable(() -> ObservationRegistry.NOOP), new WithoutPath()));
    }

    /** A path may contain a secret, so a span has only its route, as those of the API do. */
    private static final class WithoutPath extends DefaultServerRequestObservationConvention {
        @Override
        public KeyValues getHighCardinalityKeyValues(ServerRequestObservationContext context) {
            return KeyValues.empty();
        }
    }

    @Bean
    FilterRegistrationBean<RequestContextFilter> requestContextFilter() {
        return forSpringOnly(new RequestContextFilter());
    }

    private static <F extends Filter> FilterRegistrationBean<F> forSpringOnly(F filter) {
        FilterRegistrationBean<F> registration = new FilterRegistrationBean<>(filter);
        registration.setServletNames(Set.of(DispatcherServletAutoConfiguration.DEFAULT_DISPATCHER_SERVLET_BEAN_NAME));
        registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ASYNC);
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 1);
        return registration;
    }

    static final class KvServlet extends HttpServlet {
        private static final long serialVersionUID = 1;

        /** Resolved at the first request, because Tomcat is configured before the cluster's beans exist. */
        private final transient SingletonSupplier<KvRoutes> routes;

        KvServlet(SingletonSupplier<KvRoutes> routes) {
            this.routes = routes;
        }

        @Override
        protected void service(HttpServletRequest request, HttpServletResponse response) {
            routes.obtain().route(request, response);
        }
    }
}
