package io.canvass.kv.server.tomcat.fast;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequestEvent;
import jakarta.servlet.ServletRequestListener;
import org.apache.catalina.Container;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.tomcat.TomcatContextCustomizer;

import static org.assertj.core.api.Assertions.assertThat;

/** The module tests/spring-security has the same test with the real jar and Spring Security. */
@Tag("full")
class AdditionsTest {
    static Stream<Named<Function<Runnable, Object>>> additions() {
        return Stream.of(
                Named.of("a filter", seen -> (Filter) (request, response, next) -> {
                    seen.run();
                    next.doFilter(request, response);
                }),
                Named.of("a listener", Listening::new),
                Named.of("a valve of the host", seen -> valve(Container::getParent, seen)),
                Named.of("a valve of the context", seen -> valve(context -> context, seen)));
    }

    private record Listening(Runnable seen) implements ServletRequestListener {
        @Override
        public void requestInitialized(ServletRequestEvent event) {
            seen.run();
        }
    }

    private static TomcatContextCustomizer valve(UnaryOperator<Container> owner, Runnable seen) {
        return context -> owner.apply(context).getPipeline().addValve(new Watching(seen));
    }

    @ParameterizedTest
    @MethodSource("additions")
    void everyRequestPassesWhatTheApplicationAdded(Function<Runnable, Object> addition) {
        AtomicInteger seen = new AtomicInteger();
        TestServer server = TestServer.start(TestServer.SMALL, List.of(addition.apply(seen::incrementAndGet)));
        try {
            Wire http = new Wire(server.port());

            assertThat(http.put("/v1/kv/a", "green").status()).isEqualTo(201);
            assertThat(http.get("/v1/kv/a").text()).isEqualTo("green");
            assertThat(seen).hasValue(2);
            assertThat(http.get("/v1/kv/a?wait=50ms", "If-None-Match: *").status()).isEqualTo(304);
            assertThat(seen).hasValueGreaterThan(2);
        } finally {
            server.stop();
        }
    }

    private static final class Watching extends ValveBase {
        private final Runnable seen;

        Watching(Runnable seen) {
            super(true);
            this.seen = seen;
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            seen.run();
            getNext().invoke(request, response);
        }
    }
}
