package io.canvass.spring.config;

import java.lang.reflect.Method;
import java.util.Optional;

import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Hears whether Spring Cloud Gateway could load its routes. It only logs a failure, and keeps the previous ones. */
final class GatewayRoutes implements SmartApplicationListener {
    private volatile boolean failed;

    Optional<String> problem() {
        return Optional.of("Spring Cloud Gateway cannot load its routes, and keeps the previous ones. A new instance"
                + " may not start. The log has the reason").filter(text -> failed);
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type.getName().equals("org.springframework.cloud.gateway.event.RefreshRoutesResultEvent");
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        Method success = ClassUtils.getMethod(event.getClass(), "isSuccess");
        failed = Boolean.FALSE.equals(ReflectionUtils.invokeMethod(success, event));
    }
}
