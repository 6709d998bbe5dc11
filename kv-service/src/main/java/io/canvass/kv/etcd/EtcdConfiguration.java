package io.canvass.kv.etcd;

import io.canvass.kv.node.config.EtcdPortIsSet;
import io.canvass.kv.node.support.tasks.ClientClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.FullyQualifiedAnnotationBeanNameGenerator;

/** Creates the components of the subpackages, and only if the port is on. */
@Configuration(proxyBeanMethods = false)
@Conditional(EtcdPortIsSet.class)
// Some classes have the same simple name as one of the HTTP API. The pattern skips nested classes.
@ComponentScan(resourcePattern = "**/{name:[^$]+}.class", nameGenerator = FullyQualifiedAnnotationBeanNameGenerator.class)
class EtcdConfiguration {
    @Bean
    ClientClock etcdClientClock() {
        return new ClientClock();
    }
}
