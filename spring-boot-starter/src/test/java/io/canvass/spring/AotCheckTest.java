package io.canvass.spring;

import io.canvass.spring.discovery.DiscoveryAutoConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class AotCheckTest {
    @ImportAutoConfiguration(DiscoveryAutoConfiguration.class)
    static class App {}

    private static AnnotationConfigApplicationContext build(String setting) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("canvass.nodes=http://localhost:8081", setting).applyTo(context);
        context.register(App.class, Applications.Starter.class);
        context.refreshForAotProcessing(new RuntimeHints());
        return context;
    }

    private static void start(AnnotationConfigApplicationContext built) {
        SpringApplication application = new SpringApplication(App.class);
        application.getListeners().stream().filter(AotCheck.class::isInstance).map(AotCheck.class::cast).forEach(
                check -> check.onApplicationEvent(new ApplicationPreparedEvent(application, new String[0], built)));
    }

    @ParameterizedTest
    @CsvSource({
        "canvass.enabled=false,canvass.enabled=true", "other=1,canvass.leader.role=scheduler",
        "other=1,canvass.discovery.enabled=true"})
    void aSettingWhoseBeansTheBuildHasLeftOutStopsTheStart(String atBuild, String atStart) {
        try (var context = build(atBuild)) {
            start(context);
            TestPropertyValues.of(atStart).applyTo(context);
            assertThatThrownBy(() -> start(context))
                    .hasMessageContainingAll("Spring AOT", atStart.substring(0, atStart.indexOf('=')));
        }
        try (var context = build(atStart)) {
            start(context);
        }
    }
}
