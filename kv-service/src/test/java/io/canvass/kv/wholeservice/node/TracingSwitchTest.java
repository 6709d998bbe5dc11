package io.canvass.kv.wholeservice.node;

import io.canvass.kv.node.support.tracing.Spans;
import io.micrometer.tracing.Tracer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ComponentScan;

import static org.assertj.core.api.Assertions.assertThat;

class TracingSwitchTest {
    @Test
    void thereIsNoTracerByDefault() {
        try (ConfigurableApplicationContext context = start("--management.opentelemetry.tracing.export.otlp.endpoint=http://127.0.0.1:1/")) {
            assertThat(context.getBeansOfType(Tracer.class)).isEmpty();
            Spans spans = context.getBean(Spans.class);
            assertThat(spans.areOn()).isFalse();
            assertThat(spans.serve("anything", _ -> "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")).isSameAs(Spans.Work.NONE);
            assertThat(spans.current()).isEmpty();
        }
    }

    @Test
    void whenEnabledASpanContinuesTheCallersTrace() {
        try (ConfigurableApplicationContext context = start("--management.tracing.export.enabled=true")) {
            Spans spans = context.getBean(Spans.class);
            String asked = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
            Spans.Work work = spans.serve("request", name -> name.equals("traceparent") ? asked : null);
            try (Tracer.SpanInScope _ = work.enter()) {
                assertThat(spans.current()).isEqualTo(work.told()).isNotEqualTo(asked)
                        .matches("00-0af7651916cd43dd8448eb211c80319c-[0-9a-f]{16}-01");
                Spans.Work forward = spans.ask("forward", spans.current());
                assertThat(forward.told()).startsWith("00-0af7651916cd43dd8448eb211c80319c-").isNotEqualTo(work.told());
                forward.end();
            }
            work.end();
            assertThat(spans.current()).isEmpty();
            assertThat(spans.ask("of nothing", "")).isSameAs(Spans.Work.NONE);
        }
    }

    private static ConfigurableApplicationContext start(String... settings) {
        return new SpringApplicationBuilder(App.class).web(WebApplicationType.NONE)
                // The health groups in application.yaml refer to beans that this context lacks.
                .properties("management.endpoint.health.validate-group-membership=false")
                .run(settings);
    }

    /** Has no Spring stereotype annotation, so that other tests' component scans skip it. */
    @EnableAutoConfiguration
    @ComponentScan(basePackageClasses = Spans.class)
    static class App {}
}
