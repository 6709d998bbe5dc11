package io.canvass.kv.node.config;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import io.canvass.raft.transport.PeerIdentity;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Reads and checks the settings as a starting node does, but opens no port and no data directory. */
public final class SettingsDryRun implements AutoCloseable {
    /** More than any machine has, so that only an absolute {@code kv.memory.total} can be too small. */
    private static final long UNKNOWN_MEMORY_BYTES = 1L << 50;

    private static final String OVERRIDES = "dry run";

    private final ConfigurableApplicationContext context;
    private final KvProperties properties;
    private final ClusterPlan plan;
    private final PeerExposure peerExposure;

    private SettingsDryRun(ConfigurableApplicationContext context) {
        this.context = context;
        ConfigurableEnvironment environment = context.getEnvironment();
        environment.getPropertySources().remove(OVERRIDES);
        properties = context.getBean(KvProperties.class);
        SpringSettings.requireBindable(environment);
        ConfigConfiguration node = new ConfigConfiguration();
        int port = environment.getProperty("server.port", Integer.class, 8080);
        Exposure exposure = node.exposure(properties, environment);
        plan = node.clusterPlan(properties, port, environment, exposure);
        peerExposure = node.peerExposure(properties, plan, exposure);
        MemoryPlan.of(properties.memory().total(), UNKNOWN_MEMORY_BYTES, 0);
    }

    /** Not a component, so that a node's component scan does not find it. */
    @EnableConfigurationProperties(KvProperties.class)
    @Import({SettingsCheck.class, SslAutoConfiguration.class})
    static final class Binding {}

    /**
     * Reads this process's environment and configuration files.
     *
     * @param arguments the node's command-line arguments
     * @throws RuntimeException the failure that would stop the node
     */
    public static SettingsDryRun of(List<String> arguments) {
        return of(arguments, _ -> {});
    }

    /** Reads the settings of a node whose working directory is the folder. The paths under {@code kv} are absolute. */
    public static SettingsDryRun in(Path folder) {
        Path home = folder.toAbsolutePath().normalize();
        String url = location(home);
        String locations = "classpath:/," + url + ",optional:" + url + "config/";
        return of(List.of("--spring.config.location=" + locations, "--logging.level.io.canvass=warn"),
                environment -> PathSettings.resolve(environment, home));
    }

    /** The argument with which a node reads this configuration file instead of those in its folder. */
    public static String onlyFrom(Path file) {
        return "--spring.config.location=classpath:/," + location(file.toAbsolutePath());
    }

    /** Spring Boot treats commas and semicolons as separators between locations. */
    private static String location(Path path) {
        return path.toUri().toString().replace(",", "%2C").replace(";", "%3B");
    }

    private static SettingsDryRun of(List<String> arguments, Consumer<ConfigurableEnvironment> beforeBinding) {
        SpringApplication application = new SpringApplication(Binding.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setBannerMode(Banner.Mode.OFF);
        application.setLogStartupInfo(false);
        application.setRegisterShutdownHook(false);
        // With lazy beans, a binding error is thrown outside run(), which would log its own report.
        application.setLazyInitialization(true);
        application.setEnvironment(withoutLogFile());
        ConfigurationFiles.attach(application);
        ConfigurableApplicationContext context = application.run(arguments.toArray(String[]::new));
        try {
            beforeBinding.accept(context.getEnvironment());
            return new SettingsDryRun(context);
        } catch (RuntimeException e) {
            context.close();
            throw e;
        }
    }

    public KvProperties properties() {
        return properties;
    }

    public ClusterPlan plan() {
        return plan;
    }

    public PeerExposure peerExposure() {
        return peerExposure;
    }

    public Environment environment() {
        return context.getEnvironment();
    }

    /** A bean of Spring Boot's SSL configuration, which is created on first use. */
    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    @Override
    public void close() {
        context.close();
    }

    /** The log file belongs to the node, and its directory may not exist here. */
    private static StandardEnvironment withoutLogFile() {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource(OVERRIDES, Map.of("logging.file.name", "", "logging.file.path", "")));
        return environment;
    }

    /** @throws InvalidSettingException if a node with this much memory and heap would not start */
    public void requireFits(long memoryBytes, long heapBytes) {
        MemoryPlan.of(properties.memory().total(), memoryBytes, heapBytes);
    }

    /** @throws InvalidSettingException if peers use TLS, and one of the nodes could not use this certificate */
    public void requireNames(X509Certificate certificate, List<String> nodeIds) {
        KvProperties.Tls tls = properties.peer().tls();
        if (!tls.isOn()) {
            return;
        }
        Set<String> named = new PeerIdentity(tls.identity()).nodeIds(certificate);
        List<String> missing = nodeIds.stream().filter(id -> !named.contains(id)).toList();
        if (!missing.isEmpty()) {
            throw new InvalidSettingException(
                    "kv.peer.tls.identity",
                    String.join(",", tls.identity()),
                    "the certificate has no such name for " + String.join(", ", missing),
                    "issue a certificate that names every node");
        }
    }
}
