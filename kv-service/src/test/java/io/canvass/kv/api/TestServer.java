package io.canvass.kv.api;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import io.canvass.kv.node.PartsAsBeans;
import io.canvass.kv.node.ServiceLayer;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.Exposure;
import io.canvass.kv.node.config.HttpAddress;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.PeerExposure;
import io.canvass.kv.node.config.TestSettings;
import io.canvass.kv.node.lease.LeaseDeadlines;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.maintenance.backup.Backups;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.ResultMemory;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.tls.HttpTlsConfiguration;
import io.canvass.kv.node.service.FakeDeadlines;
import io.canvass.kv.node.service.FakeOutages;
import io.canvass.kv.node.service.LocalStore;
import io.canvass.kv.node.service.Outages;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.server.tomcat.connection.BoundedEndpoint;
import io.canvass.kv.server.tomcat.fast.FastPath;
import io.canvass.raft.runtime.Host;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.FilterType;
import org.springframework.context.annotation.Import;

/** Runs the API on a real Tomcat with the production {@code application.yaml}, backed by a {@link LocalStore}. */
public final class TestServer {
    public static final KvProperties SMALL = settings();

    public static final int MAX_STREAMS = SMALL.stream().maxOpen();

    /** The maximum number of requests that wait for locks, unless a test sets it. */
    public static final int MAX_WAITING = 4;

    public static final KvProperties.Watch WATCHES = SMALL.watch();

    private final ConfigurableApplicationContext context;

    private TestServer(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** See {@link TestSettings#small}. */
    public static KvProperties settings(String... overrides) {
        return TestSettings.small(overrides);
    }

    /** Shared by all tests that do not need limits of their own; lives until the JVM ends. */
    public static TestServer shared() {
        return Shared.SERVER;
    }

    /** @param settings additional Spring Boot arguments, such as {@code --a.b=c} */
    public static TestServer start(KvProperties limits, String... settings) {
        return start(limits, SnapshotServer.backups(), List.of(), settings);
    }

    /** @param beans additional beans */
    public static TestServer start(KvProperties limits, List<Object> beans, String... settings) {
        return start(limits, SnapshotServer.backups(), beans, settings);
    }

    public static TestServer start(KvProperties limits, Backups backups, String... settings) {
        return start(limits, backups, List.of(), settings);
    }

    /** Starts a server with authentication on. The admin's token is {@link Rights#ADMIN}. */
    public static TestServer guarded(String... settings) {
        return guarded(List.of(), settings);
    }

    public static TestServer guarded(KvProperties limits, Capacity capacity, String... settings) {
        return start(limits, SnapshotServer.backups(), List.of(capacity), Rights::guarding, settings);
    }

    /** @param beans additional beans */
    static TestServer guarded(List<Object> beans, String... settings) {
        return start(SMALL, SnapshotServer.backups(), beans, Rights::guarding, settings);
    }

    private static TestServer start(KvProperties limits, Backups backups, List<Object> beans, String... settings) {
        return start(limits, backups, beans,
                (store, audit) -> Rights.open(() -> store.store().auth(), audit), settings);
    }

    static TestServer start(
            KvProperties limits,
            Backups backups,
            List<Object> beans,
            BiFunction<LocalStore, AuditLog, Security> security,
            String... settings) {
        AuditLog audit = new AuditLog(1000, limits.security().auditWrites(), System::currentTimeMillis);
        int maxWaiting = limits.lock().equals(SMALL.lock()) ? MAX_WAITING : limits.lock().maxWaiting();
        QueueWatch queues = new QueueWatch(Duration.ofMinutes(10), maxWaiting);
        LocalStore store = new LocalStore().observedBy(queues);
        WatchHub hub = new WatchHub(Host.SYSTEM, store, limits.watch());
        store.observedBy(hub);
        hub.start();
        FakeAdmin admin = new FakeAdmin();
        return new TestServer(new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.SERVLET)
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("localStore", store);
                    context.getBeanFactory().registerSingleton("auditLog", audit);
                    context.getBeanFactory().registerSingleton("security", security.apply(store, audit));
                    context.getBeanFactory().registerSingleton("watchHub", hub);
                    context.getBeanFactory().registerSingleton("clusterAdmin", admin);
                    context.getBeanFactory().registerSingleton("clusterAlarms", new FakeAlarms());
                    context.getBeanFactory().registerSingleton("outages", new FakeOutages());
                    context.getBeanFactory().registerSingleton("surveys", new FakeSurveys());
                    context.getBeanFactory().registerSingleton("kvProperties", limits);
                    if (beans.stream().noneMatch(ResultMemory.class::isInstance)) {
                        context.getBeanFactory().registerSingleton("resultMemory", new ResultMemory(Host.SYSTEM, Capacity.of(limits).resultBytes()));
                    }
                    if (beans.stream().noneMatch(Capacity.class::isInstance)) {
                        context.getBeanFactory().registerSingleton("capacity", Capacity.of(limits));
                    }
                    context.getBeanFactory().registerSingleton("queueWatch", queues);
                    context.getBeanFactory().registerSingleton("leaseDeadlines", new FakeDeadlines());
                    beans.forEach(bean -> context.getBeanFactory()
                            .registerSingleton(bean.getClass().getSimpleName(), bean));
                    context.getBeanFactory().registerSingleton("backups", backups);
                })
                .run(Stream.concat(
                                Stream.of("--server.port=0", "--management.server.port=-1",
                                        "--spring.main.banner-mode=off", "--logging.level.root=WARN",
                                        "--server.shutdown=immediate",
                                        // The health groups in application.yaml need beans that this server lacks.
                                        "--management.endpoint.health.validate-group-membership=false")
                                        .filter(setting -> !isGiven(setting.split("=", 2)[0], settings)),
                                Arrays.stream(settings))
                        .toArray(String[]::new)));
    }

    /** Whether the settings already contain this name. Spring would join the values of a repeated setting into a list. */
    private static boolean isGiven(String name, String... settings) {
        return Arrays.stream(settings).anyMatch(setting -> setting.startsWith(name + "="));
    }

    public int port() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /** Available only if the actuator has a separate port. */
    public int managementPort() {
        return context.getEnvironment().getRequiredProperty("local.management.port", Integer.class);
    }

    /** The open connections of the HTTP port. */
    public List<SocketWrapperBase<?>> connections() {
        return List.copyOf(endpoint().getConnections());
    }

    public BoundedEndpoint endpoint() {
        TomcatWebServer web = (TomcatWebServer) Objects.requireNonNull(((WebServerApplicationContext) context).getWebServer());
        return ((FastPath.Lender) web.getTomcat().getConnector().getProtocolHandler()).lendingEndpoint();
    }

    public <T> List<T> beans(Class<T> type) {
        return List.copyOf(context.getBeansOfType(type).values());
    }

    public LocalStore store() {
        return context.getBean(LocalStore.class);
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    public <T> T bean(String name, Class<T> type) {
        return context.getBean(name, type);
    }

    public FakeDeadlines deadlines() {
        return context.getBean(FakeDeadlines.class);
    }

    public FakeOutages outages() {
        return context.getBean(FakeOutages.class);
    }

    public QueueWatch queues() {
        return context.getBean(QueueWatch.class);
    }

    public WatchHub hub() {
        return context.getBean(WatchHub.class);
    }

    public FakeAdmin admin() {
        return context.getBean(FakeAdmin.class);
    }

    public void stop() {
        LocalStore store = store();
        context.close();
        store.close();
    }

    private static final class Shared {
        static final TestServer SERVER = start(SMALL);
    }

    /** Has no stereotype annotation, so that other tests' component scans skip it. */
    @EnableAutoConfiguration
    @AutoConfigurationPackage(basePackages = "io.canvass.kv.launch")
    @ComponentScan(
            resourcePattern = "**/{name:[^$]+(?<!Test)}.class",
            basePackages = {"io.canvass.kv.server", "io.canvass.kv.http", "io.canvass.kv.console", "io.canvass.kv.node.service"},
            excludeFilters = @ComponentScan.Filter(type = FilterType.REGEX, pattern = ".*\\.ApiConfiguration"))
    @Import(HttpTlsConfiguration.class)
    static class App {
        @Bean
        Host host() {
            return Host.SYSTEM;
        }

        @Bean(destroyMethod = "shutdownNow", defaultCandidate = false)
        GuardedScheduler timers() {
            return new GuardedScheduler("kv-waits");
        }

        @Bean
        ServiceLayer layer(
                @Qualifier("timers") GuardedScheduler timers, KvProperties settings, Capacity capacity, LocalStore store,
                WatchHub hub, QueueWatch queues, LeaseDeadlines deadlines, Outages outages, ResultMemory results,
                Security security, AuditLog audit, LeaseLimit limit) {
            return new ServiceLayer(timers, settings, capacity, new ServiceLayer.Sources(
                    store, store, hub, queues, deadlines, store.leaseSources(limit), outages, results, security, audit));
        }

        @Bean
        PeerExposure peerExposure(KvProperties settings) {
            ClusterPlan plan = ClusterPlan.of(settings, new HttpAddress("http", "127.0.0.1", 0, ""));
            Exposure api = new Exposure(settings.security().authentication(), List.of(), false);
            return new PeerExposure(settings, plan, api);
        }

        @Bean
        LeaseLimit leaseLimit(Capacity capacity) {
            return new LeaseLimit(new LeaseLimit.Budget("kv-1", capacity.leases()));
        }

        @Bean
        static PartsAsBeans parts() {
            return new PartsAsBeans("layer", ServiceLayer.class, true);
        }
    }
}
