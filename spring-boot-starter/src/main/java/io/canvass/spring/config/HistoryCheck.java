package io.canvass.spring.config;

import java.util.Iterator;
import java.util.Map;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Goes back to earlier values if a start has values that the properties beans refuse. The import cannot know
 * that, because it is read before the beans are defined. The check runs once, before the first of them or the ordinary
 * singletons are created.
 *
 * <p>All imports go back to the same revision, so a new instance has the values that running ones have kept.
 * Conditions, and whatever else Spring has read by then, keep the values of the newest revision that parses.
 */
final class HistoryCheck implements InstantiationAwareBeanPostProcessor, InitializingBean {
    private static final Log LOG = LogFactory.getLog(HistoryCheck.class);

    private final ConfigurableListableBeanFactory factory;
    private final ConfigurableEnvironment environment;
    private final Imports imports;

    HistoryCheck(ConfigurableListableBeanFactory factory, ConfigurableEnvironment environment) {
        this.factory = factory;
        this.environment = environment;
        this.imports = Imports.of(factory);
    }

    /** All post-processors of the bean factory have run by now, and one of them may be the application's decryptor. */
    @Override
    public void afterPropertiesSet() {
        new CipherCheck(imports, environment).atStartup();
    }

    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String bean) {
        // Spring freezes the definitions just before it creates the ordinary singletons.
        if (imports.offersEarlier() && (factory.isConfigurationFrozen()
                || AnnotatedElementUtils.hasAnnotation(type, ConfigurationProperties.class))) {
            imports.takeEarlier().ifPresent(this::choose);
        }
        return null;
    }

    private long refusals(Map<Location, Content> contents) {
        long ofScope = !factory.containsBean(SpringCloud.BEAN) ? 0 : new ScopedBeans(
                factory, imports, factory.getBean(SpringCloud.BEAN, SpringCloud.class)).refusals(contents);
        return ofScope + new LiveProperties(factory, imports).refusals(contents);
    }

    /** Takes the newest values that the fewest beans refuse, because a lazy bean may never have been valid. */
    private void choose(Iterator<Imports.Earlier> earlier) {
        ConfigurationPropertyCaching.get(environment).disable();
        Sources sources = new Sources(imports, environment);
        long fewest = refusals(imports.visible());
        while (fewest > 0 && earlier.hasNext()) {
            Imports.Earlier next = earlier.next();
            Map<Location, Content> contents = next.contents();
            if (sources.extend(contents) && new CipherCheck(imports, environment).allowsStart(contents)) {
                long refusals = refusals(contents);
                if (refusals < fewest) {
                    fewest = refusals;
                    imports.goBack(next);
                    imports.logLevels().apply(imports.logLevels().bind(environment));
                    LOG.warn("Going back to " + next.name() + " of the configuration " + imports.entries()
                            + ", because the later values cannot be bound");
                }
            }
        }
    }
}
