package io.canvass.spring.config;

import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Publishes no {@link EnvironmentChangeEvent}, because Spring Cloud would then bind all
 * properties beans again in place, while other threads read them.
 */
final class SpringCloudBridge implements SpringCloud, ApplicationListener<EnvironmentChangeEvent>, Ordered {
    private final ConfigurableBeanFactory beans;
    private volatile Runnable afterManualRefresh = () -> {};

    SpringCloudBridge(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void refreshScope() {
        if (beans.getRegisteredScope(SCOPE) instanceof RefreshScope scope) {
            scope.refreshAll();
        }
    }

    @Override
    public void afterManualRefresh(Runnable action) {
        afterManualRefresh = action;
    }

    /** Before Spring Cloud binds its beans again. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        afterManualRefresh.run();
    }
}
