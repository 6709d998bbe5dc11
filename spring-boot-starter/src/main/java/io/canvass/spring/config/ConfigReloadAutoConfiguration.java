package io.canvass.spring.config;

import java.util.List;
import java.util.Optional;

import io.canvass.client.CanvassClient;
import io.canvass.spring.CanvassAutoConfiguration;
import io.canvass.spring.CanvassConnectionDetails;
import io.canvass.spring.CanvassProperties;
import io.canvass.spring.internal.BackgroundTasks;
import io.canvass.spring.internal.ConditionalOnCanvassEnabled;
import io.canvass.spring.internal.TrialStart;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/** Keeps imported configuration up to date. */
@AutoConfiguration(
        after = CanvassAutoConfiguration.class,
        beforeName = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration")
@ConditionalOnCanvassEnabled
@ConditionalOnBean(CanvassClient.class)
public final class ConfigReloadAutoConfiguration {
    private static final String REFRESH_SCOPE = "org.springframework.cloud.context.scope.refresh.RefreshScope";

    @Bean
    static BeanFactoryPostProcessor canvassLateImport(ConfigurableEnvironment environment) {
        return beans -> {
            // For a context without a SpringApplication, such as a test with ConfigDataApplicationContextInitializer.
            ImportListener.read(environment).ifPresent(imports -> {
                imports.reads().startBegins();
                beans.registerSingleton(Imports.BEAN, imports);
            });
            Imports imports = Imports.of(beans);
            if (!imports.entries().isEmpty() && ClassUtils.isPresent(REFRESH_SCOPE, beans.getBeanClassLoader())) {
                RecordingScope.install(beans, imports.reads());
            }
        };
    }

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor canvassFreshNames() {
        return FreshNames::new;
    }

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor canvassProposalGuard(ConfigurableApplicationContext context) {
        Reads reads = imports(context).reads();
        return parent -> reads.watch(Trial.guard(parent));
    }

    @Bean
    static RandomValues canvassRandomValues(ConfigurableApplicationContext context) {
        return new RandomValues(context.getEnvironment(), imports(context));
    }

    @Bean
    static HistoryCheck canvassHistoryCheck(ConfigurableApplicationContext context) {
        return new HistoryCheck(context.getBeanFactory(), context.getEnvironment());
    }

    private static Imports imports(ConfigurableApplicationContext context) {
        return Imports.of(context.getBeanFactory());
    }

    @Bean
    @Lazy(false)
    SmartInitializingSingleton canvassInitialValues(LiveProperties properties, ConfigurableApplicationContext context) {
        return imports(context).entries().isEmpty() ? () -> {} : properties::rememberInitialValues;
    }

    @Bean
    LiveProperties canvassLiveProperties(ConfigurableApplicationContext context) {
        return new LiveProperties(context.getBeanFactory(), imports(context));
    }

    @Bean
    Reloader canvassConfigReloader(
            CanvassClient client,
            LiveProperties properties,
            RandomValues randomValues,
            ObjectProvider<CanvassConnectionDetails> connections,
            Optional<SpringCloud> cloud,
            ConfigurableApplicationContext context) {
        Imports imports = imports(context);
        Binder binder = Binder.get(context.getEnvironment());
        List<String> connected = connections.stream().flatMap(details -> details.nodes().stream()).toList();
        List<String> nodes = connected.isEmpty() ? binder.bindOrCreate("canvass", CanvassProperties.class).nodes() : connected;
        if (TrialStart.current().isEmpty()) {
            ClusterCheck.verify(imports, client, nodes);
        }
        Updater updater = new Updater(context, properties, randomValues, cloud);
        return new Reloader(client, imports, updater, new Fallback(binder, imports.activation(), nodes), context);
    }

    @Bean
    BackgroundTasks canvassConfigWatchers(Reloader reloader, ConfigurableApplicationContext context) {
        List<Runnable> tasks = imports(context).entries().isEmpty() ? List.of() : List.of(reloader::run);
        return new BackgroundTasks("canvass-config", tasks);
    }

    /** Reads the setting itself, because Spring AOT would fix a condition at build time. */
    @Bean
    BackgroundTasks canvassConfigReporters(
            CanvassClient client, Reloader reloader, ConfigurableApplicationContext context) {
        Binder binder = Binder.get(context.getEnvironment());
        Imports imports = imports(context);
        Proposals proposals = new Proposals(client, imports, reloader.updater());
        String application = String.join(",", Import.applicationNames(binder));
        StartReport start = StartReport.forReporters(context.getBeanFactory());
        return new BackgroundTasks("canvass-report", Reporter.folders(imports, binder).stream()
                .map(folder -> new Reporter(client, imports, reloader, proposals, start, application, folder))
                .toList());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class ForMicrometer {
        @Bean
        MeterBinder canvassConfigGauges(ObjectProvider<Reloader> reloaders, ConfigurableApplicationContext context) {
            // The reloader needs the client, which needs the registries. So the reloader is looked up only when a gauge
            // is read.
            return imports(context).entries().isEmpty() ? registry -> {} : registry -> {
                Gauge.builder("canvass.config.revision", () -> reloaders.getObject().revision())
                        .description("The revision of the configuration in use").register(registry);
                Gauge.builder("canvass.config.stale", () -> reloaders.getObject().problem().isPresent() ? 1 : 0)
                        .description("1 if the configuration is not the store's current one").register(registry);
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = REFRESH_SCOPE)
    static class ForSpringCloud {
        @Bean
        static EurekaGuard canvassEurekaGuard() {
            return new EurekaGuard();
        }

        @Bean
        GatewayRoutes canvassGatewayRoutes() {
            return new GatewayRoutes();
        }

        @Bean(SpringCloud.BEAN)
        SpringCloudBridge canvassSpringCloud(
                ConfigurableApplicationContext context, EurekaGuard eureka, GatewayRoutes routes) {
            return new SpringCloudBridge(context, eureka, routes);
        }

        @Bean
        @ConditionalOnMissingBean(type = "org.springframework.cloud.logging.LoggingRebinder")
        @ConditionalOnProperty(name = "spring.cloud.refresh.enabled", matchIfMissing = true)
        static SpringCloudBridge.ManualLoggingRebinder loggingRebinder() {
            return new SpringCloudBridge.ManualLoggingRebinder();
        }
    }
}
