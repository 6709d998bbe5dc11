package io.canvass.spring.internal;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Binds the switch as a boolean, because {@code @ConditionalOnProperty} takes {@code off} and {@code flase} for true. */
final class EnabledCondition extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        boolean enabled = Binder.get(context.getEnvironment()).bind("canvass.enabled", Boolean.class).orElseGet(() -> true);
        return new ConditionOutcome(enabled, "canvass.enabled is " + enabled);
    }
}
