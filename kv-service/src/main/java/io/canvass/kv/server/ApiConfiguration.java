package io.canvass.kv.server;

import io.canvass.kv.http.request.BodyTime;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.server.tomcat.HeaderTimeouts;
import io.canvass.kv.server.tomcat.LameDuck;
import io.canvass.kv.server.tomcat.connection.LeanProcessor;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the web server's shutdown and timeout helpers. */
@Configuration(proxyBeanMethods = false)
class ApiConfiguration {
    @Bean
    Capacity.Buffers waitingBuffers() {
        return LeanProcessor.buffers();
    }

    @Bean
    LameDuck lameDuck(KvProperties properties) {
        return new LameDuck(properties.shutdown().lameDuck());
    }

    @Bean(initMethod = "start", destroyMethod = "close")
    HeaderTimeouts headerTimeouts(KvProperties properties, MeterRegistry registry) {
        return new HeaderTimeouts(properties.request().headTimeout(), registry);
    }

    @Bean
    ServletContextInitializer bodyTimeout(KvProperties properties) {
        return context -> BodyTime.bound(context, properties.request().bodyTimeout());
    }
}
