package io.canvass.spring.lock;

import java.util.List;

import io.canvass.client.CanvassClient;
import io.canvass.spring.CanvassAutoConfiguration;
import io.canvass.spring.internal.BackgroundTasks;
import io.canvass.spring.internal.ConditionalOnCanvassEnabled;
import io.canvass.spring.internal.ElectionStatus;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.Assert;

/** Beans for Spring Integration and ShedLock, if the application uses them. */
@AutoConfiguration(after = CanvassAutoConfiguration.class)
@ConditionalOnCanvassEnabled
@ConditionalOnBean(CanvassClient.class)
@EnableConfigurationProperties(LockProperties.class)
public final class LockAutoConfiguration {
    private static final String ROLE = "canvass.leader.role";

    private LockAutoConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Shutdown canvassShutdown(ConfigurableApplicationContext context) {
        return new Shutdown(context);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static class ForIntegration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        CanvassLockRegistry canvassLockRegistry(CanvassClient client, LockProperties properties) {
            return new CanvassLockRegistry(client, properties);
        }

        @Bean
        @ConditionalOnProperty(ROLE)
        Leadership canvassLeadership(CanvassClient client, LockProperties properties, ApplicationContext context, Shutdown shutdown) {
            String role = context.getEnvironment().getRequiredProperty(ROLE);
            Assert.hasText(role, ROLE + " must not be empty");
            Leadership leadership = new Leadership(client.election(properties.name("", role)), properties.ttl(), role, context);
            shutdown.afterJobs(() -> leadership.finish(shutdown));
            return leadership;
        }

        @Bean
        @ConditionalOnProperty(ROLE)
        BackgroundTasks canvassCampaign(Leadership leadership) {
            return new BackgroundTasks("canvass-leader", List.<Runnable>of(leadership::campaign));
        }

        @Bean
        @ConditionalOnProperty(ROLE)
        ElectionStatus canvassElectionStatus(Leadership leadership) {
            return leadership::denial;
        }

        @Bean
        @ConditionalOnProperty(ROLE)
        Handover canvassHandover(Leadership leadership, ConfigurableApplicationContext context) {
            return new Handover(leadership, context);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    static class ForShedLock {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        CanvassLockProvider canvassLockProvider(CanvassClient client, LockProperties properties, Environment environment) {
            return new CanvassLockProvider(
                    client, properties, environment.getProperty("canvass.shedlock.hold-while-running", Boolean.class, false));
        }

        /** Includes providers that the application defines. */
        @Bean
        SmartInitializingSingleton canvassShedLockShutdown(ObjectProvider<CanvassLockProvider> providers, Shutdown shutdown) {
            return () -> providers.forEach(provider -> shutdown.afterJobs(() -> provider.finish(shutdown)));
        }
    }
}
