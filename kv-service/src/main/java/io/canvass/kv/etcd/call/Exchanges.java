package io.canvass.kv.etcd.call;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.canvass.kv.node.config.EtcdCapacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.SharedBudget;
import io.canvass.kv.node.service.Admission;
import io.canvass.kv.node.service.LargestHolders;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.etcd.AuthGrpc;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** The open calls of both protocols. It limits their number, and regularly ends those that must end. Thread-safe. */
@Component
public final class Exchanges implements AutoCloseable {
    /** The limit's name in metrics. */
    static final String LIMIT = "capacity.etcd_calls";

    private static final Metadata.Key<String> HAS_LEADER = Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> REQUEST_ID = Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final long SWEEP_MILLIS = 250;

    /** One call in this many is kept from streams, so that short calls always get through. */
    private static final int SHORT_CALL_SHARE = 5;

    /** Callers without credentials get at most one call in this many. */
    private static final int ANONYMOUS_SHARE = 10;

    final Admission admission;
    final Backlog backlog;
    final ClientClock clock;
    final CallMeters meters;
    final Failures failures;
    final long bodyNanos;

    private final Security security;
    private final ReadBarrier reads;
    private final Shedding shedding;
    private final Spans spans;
    private final int maxCalls;
    private final LeaderRequirement leader;
    private final Set<Exchange<?, ?>> open = ConcurrentHashMap.newKeySet();
    private final SharedBudget streams;
    private final AtomicInteger anonymous = new AtomicInteger();
    private final AtomicInteger working = new AtomicInteger();
    private final GuardedScheduler sweeper = new GuardedScheduler("kv-etcd-calls");
    private volatile boolean crowded;
    private volatile boolean stopping;

    Exchanges(
            Admission admission,
            Backlog backlog,
            ClientClock clock,
            CallMeters meters,
            Failures failures,
            Security security,
            ReadBarrier reads,
            Shedding shedding,
            ObjectProvider<Spans> spans,
            EtcdCapacity capacity,
            LargestHolders holders,
            KvProperties settings) {
        this.admission = admission;
        this.backlog = backlog;
        this.clock = clock;
        this.meters = meters;
        this.failures = failures;
        this.security = security;
        this.reads = reads;
        this.shedding = shedding;
        this.spans = spans.getIfAvailable(() -> Spans.OFF);
        maxCalls = capacity.calls();
        streams = new SharedBudget(maxCalls - maxCalls / SHORT_CALL_SHARE);
        holders.add("etcd_streams", streams);
        leader = new LeaderRequirement(settings.raft().electionTimeout(), clock.nanos());
        bodyNanos = settings.request().bodyTimeout().toNanos();
        meters.gauge("kv.etcd.calls", "Open calls on the etcd port, including streams", open::size);
        meters.gauge("kv.etcd.backlog.bytes", "Memory held for unsent output and waiting input on the etcd port", backlog::usedBytes);
        Future<?> _ = sweeper.scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Wraps a transport's new call. Call {@link Exchange#start} next, on the same event loop. */
    public <Q, R> Exchange<Q, R> open(ServerCall<Q, R> transport, Metadata metadata, Link link) {
        String method = transport.getMethodDescriptor().getFullMethodName();
        Credentials.Identity identity = Credentials.identify(metadata, link, security);
        Call call = new Call(identity.caller(), "POST", "/" + method, link.address(), requestId(metadata));
        Spans.Work span = spans.areOn()
                ? spans.serve("etcd " + method, name -> metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)))
                : null;
        Exchange<Q, R> exchange =
                new Exchange<>(this, transport, link, call, identity.denial(), "true".equals(metadata.get(HAS_LEADER)), span);
        open.add(exchange);
        if (exchange.isAnonymous()) {
            anonymous.incrementAndGet();
            exchange.whenOver(() -> anonymous.addAndGet(exchange.isAnonymous() ? -1 : 0));
        }
        return exchange;
    }

    /** A call that began as anonymous has turned out to have a valid JWT. */
    void identified() {
        anonymous.decrementAndGet();
    }

    private static String requestId(Metadata metadata) {
        String named = metadata.get(REQUEST_ID);
        return named != null && RequestScope.isSound(named)
                ? named
                : HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** Adds the request's key to the path, if the audit log may show the call. */
    Call naming(Call call, Object request) {
        if (request instanceof Message auth && call.path().startsWith("/" + AuthGrpc.SERVICE_NAME) && !(auth instanceof AuthenticateRequest)) {
            return new Call(call.caller(), call.method(), call.path() + Credentials.namesIn(auth), call.remote(), call.id());
        }
        if (!(request instanceof Message message) || !(security.isOn() || admission.isAudited(Admission.Effect.WRITE))) {
            return call;
        }
        FieldDescriptor field = message.getDescriptorForType().findFieldByName("key");
        if (field == null || !(message.getField(field) instanceof ByteString key)) {
            return call;
        }
        String bytes = key.substring(0, Math.min(key.size(), ApplyLimits.MAX_SHORT_KEY_BYTES)).toString(StandardCharsets.ISO_8859_1);
        String path = call.path() + "?key=" + URLEncoder.encode(bytes, StandardCharsets.ISO_8859_1).replace("%2F", "/");
        return new Call(call.caller(), call.method(), path, call.remote(), call.id(), call.written());
    }

    /** Why a new call may not begin; null if it may. */
    @Nullable Status refusal(Exchange<?, ?> exchange) {
        if (open.size() > maxCalls || (exchange.isAnonymous() && anonymous.get() > maxCalls / ANONYMOUS_SHARE)) {
            return tooMany();
        }
        return exchange.requiresLeader() && leader.refusesNew(reads.view().leaderId())
                ? EtcdError.NO_LEADER.status()
                : null;
    }

    /** The last places are kept from calls that would wait for memory, so that small calls get through. */
    boolean isNearlyFull() {
        return open.size() > maxCalls - maxCalls / SHORT_CALL_SHARE / 2;
    }

    private Status tooMany() {
        crowded = true;
        meters.refused(LIMIT);
        return EtcdError.TOO_MANY_REQUESTS.status();
    }

    /** Counts the call as a stream until it is over. */
    void countStream(Exchange<?, ?> exchange) {
        Caller caller = exchange.call().caller();
        if (!streams.tryTake(caller, 1)) {
            throw tooMany().asRuntimeException();
        }
        exchange.whenOver(() -> streams.release(caller, 1));
        if (stopping && !exchange.isSingleRenewal()) {
            throw EtcdError.STOPPED.exception();
        }
    }

    void remove(Exchange<?, ?> exchange) {
        open.remove(exchange);
    }

    /** Runs work on a virtual thread. The node waits for it before it stops. */
    void spawn(Runnable work) {
        working.incrementAndGet();
        Thread.startVirtualThread(() -> {
            try {
                work.run();
            } finally {
                working.decrementAndGet();
            }
        });
    }

    /** Whether no client waits for an answer, and no work is in progress. */
    public boolean isIdle() {
        return working.get() == 0 && open.stream().noneMatch(Exchange::isAwaitingAnswer);
    }

    /** Lets the clients of streams resume on another node. */
    @EventListener(ContextClosedEvent.class)
    void nodeStops() {
        stopping = true;
        open.stream().filter(exchange -> !exchange.isSingleRenewal()).forEach(exchange -> exchange.endIfStream(EtcdError.STOPPED.status()));
    }

    private void sweep() {
        long now = System.nanoTime();
        leader.observe(reads.view().leaderId(), clock.at(now));
        boolean fewPlaces = crowded;
        boolean shortage = fewPlaces || backlog.isFull();
        crowded = false;
        Status ending = ending();
        for (Exchange<?, ?> exchange : open) {
            if (ending != null && !(stopping && exchange.isSingleRenewal())) {
                exchange.endIfStream(ending);
            } else if (leader.endsStreams() && exchange.requiresLeader()) {
                exchange.endIfStream(EtcdError.NO_LEADER.status());
            }
            exchange.check(now);
            if (shortage) {
                exchange.cutIfStalled(backlog.patience());
            }
            if (fewPlaces) {
                exchange.endIfAnonymousStream(EtcdError.TOO_MANY_REQUESTS.ofLimit(LIMIT));
            }
        }
        backlog.resumeIfFree();
    }

    /** The status with which all streams must end; null if they may continue. */
    private @Nullable Status ending() {
        // Also on a damaged node, because clients resume elsewhere only after UNAVAILABLE.
        return stopping || shedding.isOn() ? EtcdError.STOPPED.status() : null;
    }

    @Override
    public void close() {
        sweeper.shutdownNow();
    }
}
