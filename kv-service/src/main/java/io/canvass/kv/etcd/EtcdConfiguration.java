package io.canvass.kv.etcd;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.FullyQualifiedAnnotationBeanNameGenerator;

/** Creates the components of the subpackages, and only if the port is on. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty("kv.etcd.port")
// Some classes have the same simple name as one of the HTTP API.
@ComponentScan(nameGenerator = FullyQualifiedAnnotationBeanNameGenerator.class)
class EtcdConfiguration {}
