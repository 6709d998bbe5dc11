package io.canvass.spring;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.spring.ConfigCheckIT.Journal;
import io.canvass.spring.config.LiveProperties;
import io.canvass.spring.internal.ConfigStatus;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A check creates none of the beans that a properties class injects, and the class still gets and refuses the same values. */
@CanvassTest
@Timeout(300)
@Tag("full")
class ConfigInjectionIT {
    private static final List<String> LIFECYCLE = new CopyOnWriteArrayList<>();
    private static final Pattern REFUSED = Pattern.compile("^Revision (\\d+) ");
    private static final int LIMIT = 10;

    private final String prefix = UUID.randomUUID() + "/";
    private final CanvassClient client = CanvassServer.shared().client();

    static class Ruler implements IntSupplier {
        int limit;

        Ruler() {
            LIFECYCLE.add("created");
        }

        @PostConstruct
        Ruler init() {
            LIFECYCLE.add("initialized");
            limit = LIMIT;
            return this;
        }

        @Override
        public int getAsInt() {
            return limit;
        }
    }

    @Scope("prototype")
    static class Prototype extends Ruler {}

    @Scope("prototype")
    static final class FinalPrototype extends Ruler {}

    @Lazy
    static class LazySingleton extends Ruler {}

    @Lazy
    @ConfigurationProperties("ruler")
    static class LazyProperties extends Ruler {}

    @Scope("thread")
    static class Scoped extends Ruler {}

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Proxied extends Ruler {}

    static class BehindInterface {
        @Bean
        @Lazy
        IntSupplier ruler() {
            return new Ruler();
        }
    }

    static class FactoryOfOne implements FactoryBean<Ruler> {
        @Override
        public Ruler getObject() {
            return new Ruler().init();
        }

        @Override
        public Class<?> getObjectType() {
            return Ruler.class;
        }
    }

    static class FactoryOfMany extends FactoryOfOne {
        @Override
        public boolean isSingleton() {
            return false;
        }
    }

    /** Only the width needs the ruler. */
    @ConfigurationProperties("door")
    static class Door {
        IntSupplier ruler = () -> 0;
        int width;

        void setWidth(int width) {
            Assert.isTrue(width <= ruler.getAsInt(), "The door is too wide");
            this.width = width;
        }

        void setHeight(int height) {
            Assert.isTrue(height > 0, "The door is too low");
        }
    }

    static class ByConstructor extends Door {
        @Autowired
        ByConstructor(IntSupplier ruler) {
            this.ruler = ruler;
        }
    }

    @Lazy
    static class LazyDoor extends Door {
        @Autowired
        void use(IntSupplier ruler) {
            this.ruler = ruler;
        }
    }

    static class ByResource extends Door {
        @Resource
        void use(IntSupplier ruler) {
            this.ruler = ruler;
        }
    }

    static class ByProvider extends Door {
        @Autowired
        ByProvider(ObjectProvider<IntSupplier> rulers) {
            ruler = () -> rulers.getObject().getAsInt();
        }
    }

    static class ByLazyProxy extends Door {
        @Autowired
        ByLazyProxy(@Lazy IntSupplier ruler) {
            this.ruler = ruler;
        }
    }

    static class ByLiveProperties extends Door {
        @Autowired
        ByLiveProperties(LiveProperties live) {
            ruler = () -> live.get(Ruler.class).getAsInt();
        }
    }

    static class ReadsAField extends Door {
        @Autowired
        ReadsAField(List<Ruler> rulers) {
            ruler = () -> rulers.get(0).limit;
        }
    }

    static class ByParameter {
        @Bean
        Door door(IntSupplier ruler) {
            return new ByConstructor(ruler);
        }
    }

    @Configuration
    static class ByCall {
        @Bean
        @Scope("prototype")
        Ruler called() {
            return new Ruler();
        }

        @Bean
        Door door() {
            return new ByConstructor(called());
        }
    }

    @Import(Journal.class)
    @EnableConfigurationProperties
    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class App {
        @Bean
        static BeanFactoryPostProcessor threadScope() {
            return beans -> beans.registerScope("thread", new SimpleThreadScope());
        }

        /** Its value is checked after the properties classes. */
        @Bean
        @RefreshScope
        CharSequence last(@Value("${last:1}") int last) {
            return String.valueOf(last);
        }
    }

    private ConfigurableApplicationContext start(Class<?> door, Class<?> ruler) {
        var app = Applications.start(App.class, "spring.config.import=optional:canvass:" + prefix,
                "logging.level.io.canvass.spring.config=off",
                "spring.main.sources=" + door.getName() + "," + ruler.getName());
        LIFECYCLE.clear();
        return app;
    }

    private void refuse(ApplicationContext app, String key, String value, String last) {
        long revision = client.transaction().put(prefix + key, value).put(prefix + "last", last).commit().revision();
        Journal journal = app.getBean(Journal.class);
        await().forever().pollInterval(Duration.ofMillis(10)).until(() -> {
            Matcher refused = REFUSED.matcher(app.getBean(ConfigStatus.class).problem(Duration.ZERO).orElse(""));
            return !journal.events.isEmpty() || (refused.find() && Long.parseLong(refused.group(1)) >= revision);
        });
        assertThat(journal.events).isEmpty();
    }

    static Stream<Arguments> injections() {
        return Stream.of(
                Arguments.of(ByConstructor.class, Prototype.class),
                Arguments.of(ByConstructor.class, FactoryOfMany.class),
                Arguments.of(ByConstructor.class, Scoped.class),
                Arguments.of(ByConstructor.class, Proxied.class),
                Arguments.of(LazyDoor.class, LazySingleton.class),
                Arguments.of(ByResource.class, Prototype.class),
                Arguments.of(ByProvider.class, BehindInterface.class),
                Arguments.of(ByProvider.class, FactoryOfOne.class),
                Arguments.of(ByLazyProxy.class, LazySingleton.class),
                Arguments.of(ByLiveProperties.class, LazyProperties.class),
                Arguments.of(ReadsAField.class, Prototype.class),
                Arguments.of(ByParameter.class, Prototype.class),
                Arguments.of(ByConstructor.class, FinalPrototype.class),
                Arguments.of(ByCall.class, ByCall.class));
    }

    @ParameterizedTest
    @MethodSource("injections")
    void onlyARevisionThatPassesTheCheckCreatesBeans(Class<?> door, Class<?> ruler) throws Exception {
        try (var app = start(door, ruler)) {
            refuse(app, "door.width", "5", "no number");
            assertThat(LIFECYCLE).isEmpty();
            refuse(app, "door.width", "no number", "1");
            if (ruler != FinalPrototype.class && ruler != ByCall.class) {
                assertThat(LIFECYCLE).as("with a stand-in").isEmpty();
            }

            client.put(prefix + "door.width", "5");
            app.getBean(Journal.class).events.take();
            refuse(app, "door.width", String.valueOf(LIMIT + 1), "1");
            assertThat(app.getEnvironment().getProperty("door.width")).isEqualTo("5");
            for (Door current : List.of(app.getBean(Door.class), app.getBean(LiveProperties.class).get(Door.class))) {
                assertThat(current.width).isEqualTo(5);
                assertThat(current.ruler.getAsInt()).isEqualTo(LIMIT);
            }
        }
    }

    @Test
    void aSetterThatNeedsNoBeanRefusesInTheCheck() {
        try (var app = start(LazyDoor.class, BehindInterface.class)) {
            refuse(app, "door.height", "0", "1");
            assertThat(LIFECYCLE).isEmpty();
        }
    }

    static class Shares extends Door {
        static final AtomicReference<IntSupplier> SHARED = new AtomicReference<>();

        @Autowired
        Shares(IntSupplier ruler) {
            SHARED.set(ruler);
        }
    }

    @Test
    void aBeanThatARefusedCopyLeftInAStaticFieldWorks() {
        try (var app = start(Shares.class, Prototype.class)) {
            refuse(app, "door.width", "no number", "1");
            assertThat(LIFECYCLE).isEmpty();
            assertThat(Shares.SHARED).hasValueMatching(ruler -> ruler.getAsInt() == LIMIT);
        }
    }

    @Test
    void aLazyBeanThatWasNeverValidHoldsUpNoChange() throws Exception {
        client.put(prefix + "door.width", "20");
        try (var app = start(LazyDoor.class, Prototype.class)) {
            client.put(prefix + "door.width", "30");
            assertThat(app.getBean(Journal.class).events.take().properties()).containsOnly("door.width");
        }
    }
}
