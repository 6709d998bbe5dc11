package io.canvass.kv.node.support.tracing;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import org.jspecify.annotations.Nullable;

/** Starts tracing spans. Does nothing if tracing is disabled. Thread-safe. */
public final class Spans {
    public static final Spans OFF = new Spans(false, Tracer.NOOP, Propagator.NOOP);

    /** The W3C Trace Context header that carries a span between nodes. */
    private static final String TRACEPARENT = "traceparent";

    private final boolean on;
    private final Tracer tracer;
    private final Propagator propagator;

    Spans(Tracer tracer, Propagator propagator) {
        this(true, tracer, propagator);
    }

    private Spans(boolean on, Tracer tracer, Propagator propagator) {
        this.on = on;
        this.tracer = tracer;
        this.propagator = propagator;
    }

    public boolean areOn() {
        return on;
    }

    /** The current span as a traceparent value, or empty if there is none. */
    public String current() {
        Span span = areOn() ? tracer.currentSpan() : null;
        return span == null ? "" : told(span);
    }

    /**
     * Starts a server span for an incoming request.
     *
     * @param header looks up a request header; returns null if it is absent
     */
    public Work serve(String name, Function<String, @Nullable String> header) {
        return areOn() ? begin(name, Span.Kind.SERVER, header) : Work.NONE;
    }

    /**
     * Starts a server span under {@code parent}, a value from {@link #current}. Returns {@link Work#NONE} if it is
     * empty.
     */
    public Work serve(String name, String parent) {
        return parent.isEmpty() || !areOn() ? Work.NONE : begin(name, Span.Kind.SERVER, ofParent(parent));
    }

    /** Starts a client span under {@code parent}. Returns {@link Work#NONE} if {@code parent} is empty. */
    public Work ask(String name, String parent) {
        return parent.isEmpty() || !areOn() ? Work.NONE : begin(name, Span.Kind.CLIENT, ofParent(parent));
    }

    private static Function<String, @Nullable String> ofParent(String parent) {
        return name -> name.equals(TRACEPARENT) ? parent : null;
    }

    private Work begin(String name, Span.Kind kind, Function<String, @Nullable String> header) {
        Span span = propagator.extract(header, (_, key) -> header.apply(key)).kind(kind).name(name).start();
        return new Work(tracer, span, told(span));
    }

    private String told(Span span) {
        Map<String, String> carrier = new HashMap<>();
        propagator.inject(span.context(), carrier, (_, key, value) -> carrier.put(key, value));
        return carrier.getOrDefault(TRACEPARENT, "");
    }

    /** One span. End it once, on any thread. */
    public static final class Work {
        /** A span that records nothing. */
        public static final Work NONE = new Work(Tracer.NOOP, Span.NOOP, "");

        private final Tracer tracer;
        private final Span span;
        private final String told;

        private Work(Tracer tracer, Span span, String told) {
            this.tracer = tracer;
            this.span = span;
            this.told = told;
        }

        /** The traceparent value to send with the request; empty for {@link #NONE}. */
        public String told() {
            return told;
        }

        /** Makes this span {@link #current} on this thread until the scope is closed. */
        public Tracer.SpanInScope enter() {
            return tracer.withSpan(span);
        }

        public Work tag(String key, String value) {
            span.tag(key, value);
            return this;
        }

        public void fail(String why) {
            span.tag("error", why);
        }

        public void end() {
            span.end();
        }
    }
}
