package io.canvass.kv.config;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.canvass.raft.transport.PeerIdentity;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.tomcat.autoconfigure.TomcatServerProperties;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Reads and checks the settings as a starting node does, but opens no port and no data directory. Immutable. */
public final class SettingsDryRun {
    /** More than any machine has, so that only an absolute {@code kv.memory.total} can be too small. */
    private static final long UNKNOWN_MEMORY_BYTES = 1L << 50;

    private final KvProperties properties;

    private SettingsDryRun(KvProperties properties) {
        this.properties = properties;
    }

    /** Not a component, so that a node does not find it. */
    @EnableConfigurationProperties({KvProperties.class, ServerProperties.class, TomcatServerProperties.class})
    @Import(SettingsCheck.class)
    static final class Binding {}

    /**
     * Reads this process's environment and configuration files.
     *
     * @param arguments the node's command-line arguments
     * @throws RuntimeException the failure that would stop the node
     */
    public static SettingsDryRun of(List<String> arguments) {
        SpringApplication application = new SpringApplication(Binding.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setBannerMode(Banner.Mode.OFF);
        application.setLogStartupInfo(false);
        application.setRegisterShutdownHook(false);
        // Binding then fails outside of run(), which would log its own report.
        application.setLazyInitialization(true);
        application.setEnvironment(withoutLogFile());
        ConfigurationFiles.attach(application, SettingsDryRun.class);
        try (ConfigurableApplicationContext context = application.run(arguments.toArray(String[]::new))) {
            KvProperties properties = context.getBean(KvProperties.class);
            context.getBean(ServerProperties.class);
            context.getBean(TomcatServerProperties.class);
            Environment environment = context.getEnvironment();
            ConfigConfiguration node = new ConfigConfiguration();
            int port = environment.getProperty("server.port", Integer.class, 8080);
            node.clusterPlan(properties, port, environment, node.exposure(properties, environment));
            MemoryPlan.of(properties.memory().total(), UNKNOWN_MEMORY_BYTES, 0);
            return new SettingsDryRun(properties);
        }
    }

    /** The log file belongs to the node, and its directory may not exist here. */
    private static StandardEnvironment withoutLogFile() {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("dry run", Map.of("logging.file.name", "", "logging.file.path", "")));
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
