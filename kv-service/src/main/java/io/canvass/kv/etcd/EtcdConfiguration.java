package io.canvass.kv.etcd;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;

/** Creates the components of the subpackages, and only if the port is on. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty("kv.etcd.port")
@ComponentScan
class EtcdConfiguration {}
