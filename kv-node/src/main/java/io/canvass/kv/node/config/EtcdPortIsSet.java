package io.canvass.kv.node.config;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Holds if {@code kv.etcd.port} has a value. An empty variable, as Compose passes for one that is unset, leaves the port off. */
public final class EtcdPortIsSet implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return !context.getEnvironment().getProperty("kv.etcd.port", "").isBlank();
    }
}
