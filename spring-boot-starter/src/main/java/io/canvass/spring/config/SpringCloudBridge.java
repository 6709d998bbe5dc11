package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import org.apache.commons.logging.LogFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.cloud.logging.LoggingRebinder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/**
 * The source of its {@link EnvironmentChangeEvent} is not the context, because Spring Cloud would then destroy all
 * properties beans and bind them again in place, while other threads use them.
 */
final class SpringCloudBridge implements SpringCloud, ApplicationListener<EnvironmentChangeEvent>, Ordered {
    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final EurekaGuard eureka;
    private final GatewayRoutes routes;
    private volatile Runnable afterManualRefresh = () -> {};

    SpringCloudBridge(ConfigurableApplicationContext context, EurekaGuard eureka, GatewayRoutes routes) {
        this.context = context;
        this.beans = context.getBeanFactory();
        this.eureka = eureka;
        this.routes = routes;
    }

    /**
     * Spring Cloud's own rebinder would undo the levels that were set through Actuator, at each change of the store.
     */
    static final class ManualLoggingRebinder extends LoggingRebinder {
        @Override
        public void onApplicationEvent(EnvironmentChangeEvent event) {
            if (!(event.getSource() instanceof SpringCloudBridge)) {
                super.onApplicationEvent(event);
            }
        }
    }

    @Override
    public boolean refreshes() {
        return scope().isPresent();
    }

    @Override
    public List<String> followed() {
        List<String> prefixes = new ArrayList<>(List.of("spring.cloud.discovery.client.simple.instances"));
        if (refreshesEureka()) {
            prefixes.addAll(List.of("eureka.client", "eureka.instance"));
        }
        // Gateway's prefixes differ between its versions.
        new Beans(beans).prefixes().forEach((bean, prefix) -> {
            if (bean.equals("gatewayMvcProperties")
                    || (bean.equals("gatewayProperties") && beans.containsBean("routeRefreshListener"))) {
                prefixes.addAll(List.of(prefix + ".routes", prefix + ".default-filters"));
            }
        });
        return refreshes() ? prefixes : List.of();
    }

    /** Eureka's listener ignores this switch. */
    private boolean refreshesEureka() {
        return !"false".equalsIgnoreCase(context.getEnvironment().getProperty("eureka.client.refresh.enable"));
    }

    @Override
    public void sparing(Difference difference, Runnable steps) {
        if (refreshesEureka() && difference.anyUnder("eureka")) {
            steps.run();
        } else {
            eureka.mute(steps);
        }
    }

    @Override
    public boolean spares(String name) {
        return eureka.isMuted() && isEurekas(name);
    }

    private boolean isEurekas(String name) {
        return beans.containsBeanDefinition(name) && SpringCloud.isEurekas(new Beans(beans).type(name));
    }

    @Override
    public Optional<String> problem() {
        return routes.problem();
    }

    @Override
    public Map<String, Throwable> rebind(Collection<String> names) {
        Map<String, Throwable> failures = new LinkedHashMap<>();
        for (String name : names) {
            beans.getBeanProvider(ConfigurationPropertiesRebinder.class).ifUnique(rebinder -> {
                try {
                    rebinder.rebind(name);
                } catch (RuntimeException e) {
                    failures.put(name, e);
                    // Spring Cloud's health indicator would take the application out of service.
                    rebinder.getErrors().remove(name);
                }
            });
        }
        return failures;
    }

    @Override
    public void announce(Set<String> properties) {
        refresh(scope -> context.publishEvent(new EnvironmentChangeEvent(this, properties)));
        refresh(scope -> context.publishEvent(new RefreshScopeRefreshedEvent()));
    }

    private Optional<RecordingScope> scope() {
        return beans.getRegisteredScope(SCOPE) instanceof RecordingScope scope ? Optional.of(scope) : Optional.empty();
    }

    @Override
    public Map<String, Reads.Inputs> inputs() {
        return scope().map(RecordingScope::inputs).orElseGet(Map::of);
    }

    @Override
    public Collection<String> discard(Collection<String> names) {
        if (names.stream().allMatch(ScopedProxyUtils::isScopedTarget)) {
            names.forEach(name -> refresh(scope -> scope.refresh(name)));
            return names;
        }
        if (inputs().keySet().stream().anyMatch(this::isEurekas)) {
            eureka.unmute();
        }
        // Spring Cloud cannot refresh a single bean that has no proxy.
        refresh(RecordingScope::refreshAll);
        return List.copyOf(inputs().keySet());
    }

    private void refresh(Consumer<RecordingScope> action) {
        try {
            scope().ifPresent(action);
        } catch (RuntimeException | Error e) {
            Imports.of(beans).secrets().logError(LogFactory.getLog(Updater.class),
                    "A destroy method or a listener failed during a refresh of the refresh scope", e);
        }
    }

    @Override
    public void forgetFailure(String name) {
        scope().ifPresent(scope -> scope.getErrors().remove(name));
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
