package io.canvass.kv.server.tomcat;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.boot.tomcat.ConfigurableTomcatWebServerFactory;
import org.springframework.boot.web.server.AbstractConfigurableWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Applies the error handling and timeouts of {@link TomcatSettings} to a separate actuator port. Spring Boot creates that
 * port in a child context, which sees only Boot's own customizers.
 */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
@Conditional(ManagementTomcat.InChild.class)
class ManagementTomcat {
    @Bean
    WebServerFactoryCustomizer<ConfigurableTomcatWebServerFactory> managementTomcatSettings(ObjectProvider<TomcatSettings> ofApi) {
        return factory -> ofApi.ifAvailable(settings -> settings.customizeManagement(factory));
    }

    @Bean
    WebServerFactoryCustomizer<AbstractConfigurableWebServerFactory> managementTlsLimits() {
        return factory -> TomcatTls.limit("management.server.ssl", factory);
    }

    /** Keeps the main context's component scan from loading this configuration. */
    static final class InChild implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ConfigurableListableBeanFactory factory = context.getBeanFactory();
            return factory != null && factory.getParentBeanFactory() != null;
        }
    }
}
