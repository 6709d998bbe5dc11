package io.canvass.kv.server.tomcat;

import java.util.function.Supplier;

import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.error.ProblemResolver;
import io.canvass.kv.http.request.OpenStreams;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.WebSettings;
import io.canvass.kv.node.security.HostRule;
import io.canvass.kv.node.security.OriginRule;
import org.apache.catalina.Host;
import org.apache.catalina.Pipeline;
import org.apache.catalina.Valve;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.valves.ErrorReportValve;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.tomcat.ConfigurableTomcatWebServerFactory;
import org.springframework.boot.tomcat.TomcatWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;
import org.springframework.util.function.SingletonSupplier;

/**
 * Tomcat settings that have no Spring Boot property. Runs after Boot's customizers, to replace their HTML error page.
 */
@Component
@Import(HostRule.class)
@Order(Ordered.LOWEST_PRECEDENCE)
final class TomcatSettings implements WebServerFactoryCustomizer<ConfigurableTomcatWebServerFactory> {
    private final ObjectProvider<ProblemReplies> replies;
    private final ObjectProvider<LameDuck> lameDuck;
    private final ObjectProvider<HeaderTimeouts> headerTimeouts;
    private final OpenStreams streams;
    private final PortLimits ports;
    private final OriginRule origins;
    private final Supplier<HostRule> hosts;
    private final WebSettings web;
    private final ObjectProvider<ProblemResolver> problems;

    /** @param replies resolved at the first error, because the server is configured before the cluster's beans exist */
    TomcatSettings(
            ObjectProvider<ProblemReplies> replies,
            ObjectProvider<LameDuck> lameDuck,
            ObjectProvider<HeaderTimeouts> headerTimeouts,
            OpenStreams streams,
            PortLimits ports,
            KvProperties properties,
            Environment environment,
            ObjectProvider<HostRule> hosts,
            ObjectProvider<ProblemResolver> problems) {
        this.ports = ports;
        this.origins = OriginRule.of(properties.security());
        this.hosts = SingletonSupplier.of(hosts::getObject);
        this.web = new WebSettings(environment);
        this.problems = problems;
        this.headerTimeouts = headerTimeouts;
        this.streams = streams;
        this.replies = replies;
        this.lameDuck = lameDuck;
    }

    @Override
    public void customize(ConfigurableTomcatWebServerFactory factory) {
        factory.addConnectorCustomizers(TomcatSettings::customize);
        lameDuck.ifAvailable(duck -> factory.addConnectorCustomizers(connector -> duck.watch(connector, streams)));
        factory.addConnectorCustomizers(ports::limitApi);
        factory.addContextCustomizers(RootProbes::addTo);
        customizeAnyPort(factory);
    }

    void customizeManagement(ConfigurableTomcatWebServerFactory factory) {
        factory.addConnectorCustomizers(ports::limitManagement);
        customizeAnyPort(factory);
    }

    private void customizeAnyPort(ConfigurableTomcatWebServerFactory factory) {
        headerTimeouts.ifAvailable(slow -> factory.addConnectorCustomizers(slow::watch));
        if (factory instanceof TomcatWebServerFactory tomcat) {
            tomcat.setProtocol(OpenHttp11Protocol.class.getName());
        }
        factory.addContextCustomizers(context -> {
            if (context.getParent() instanceof Host host) {
                replaceErrorPage(host);
            }
        });
    }

    private static void customize(Connector connector) {
        // Without this, Tomcat rejects %2F in a key with status 400.
        connector.setEncodedSolidusHandling(EncodedSolidusHandling.DECODE.getValue());
        // Send 100 Continue only when the body is read, so that a refused upload is never sent.
        connector.setProperty("continueResponseTiming", "onRead");
    }

    private void replaceErrorPage(Host host) {
        Pipeline pipeline = host.getPipeline();
        for (Valve valve : pipeline.getValves()) {
            if (valve instanceof ErrorReportValve) {
                pipeline.removeValve(valve);
            }
        }
        pipeline.addValve(new UnreadBodies());
        pipeline.addValve(new RequestScopes());
        pipeline.addValve(new ProblemErrorReportValve(replies::getObject));
        pipeline.addValve(new UnknownHosts(hosts, problems::getObject, web));
        pipeline.addValve(new CrossOriginWrites(origins, hosts, problems::getObject));
        if (host instanceof StandardHost standard) {
            // Otherwise Tomcat adds its default error report valve at startup.
            standard.setErrorReportValveClass(ProblemErrorReportValve.class.getName());
        }
    }
}
