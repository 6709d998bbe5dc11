package io.canvass.spring.config;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.util.ClassUtils;

/**
 * Keeps a change from Eureka's client unless the client's own settings have changed. At each refresh, the client goes
 * DOWN and then back to its initial status, and a change reaches all instances at once.
 */
final class EurekaGuard implements BeanPostProcessor {
    private static final String LISTENER = "org.springframework.cloud.netflix.eureka."
            + "EurekaDiscoveryClientConfiguration$EurekaClientConfigurationRefresher";

    /** The thread whose events the client must not get. */
    private volatile @Nullable Thread muted;

    void mute(Runnable work) {
        muted = Thread.currentThread();
        try {
            work.run();
        } finally {
            muted = null;
        }
    }

    boolean isMuted() {
        return Thread.currentThread().equals(muted);
    }

    /** For the rest of the change, because the client's beans are destroyed all the same. */
    void unmute() {
        muted = null;
    }

    @Override
    @SuppressWarnings("unchecked")
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!ClassUtils.getUserClass(bean).getName().equals(LISTENER)) {
            return bean;
        }
        return (ApplicationListener<ApplicationEvent>) event -> {
            if (event instanceof RefreshScopeRefreshedEvent && !isMuted()) {
                ((ApplicationListener<ApplicationEvent>) bean).onApplicationEvent(event);
            }
        };
    }
}
