package io.canvass.kv;

import java.security.Security;

import io.canvass.kv.node.config.ConfigurationFiles;
import io.canvass.kv.node.health.LivenessExit;
import io.canvass.kv.node.health.NodeHealth;
import io.canvass.kv.node.support.logging.LogQueues;
import io.canvass.kv.node.support.tasks.LowPriority;
import io.canvass.kv.node.support.tasks.OutOfMemoryExit;
import io.canvass.kv.node.support.tasks.Systemd;
import io.canvass.kv.tools.Kvctl;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.TypeExcludeFilter;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.web.server.context.WebServerPortFileWriter;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.context.annotation.FilterType;

/** Entry point of the service and of {@code kvctl}, which share one jar. */
@SpringBootApplication
// Spring Boot would read every class of the application once more, to look for Jackson's mixins. There are none.
@AutoConfigurationPackage(basePackages = "io.canvass.kv.launch")
// Spring Boot's usual scan, except that EtcdConfiguration adds the components of the etcd port, and only if it is on.
@ComponentScan(excludeFilters = {
    @Filter(type = FilterType.CUSTOM, classes = {TypeExcludeFilter.class, AutoConfigurationExcludeFilter.class}),
    @Filter(type = FilterType.REGEX, pattern = "io\\.canvass\\.kv\\.etcd\\.(?!EtcdConfiguration$).+")})
public class CanvassApplication {
    /** How long the JVM caches DNS lookups. Its defaults are 30 seconds for a success and 10 for a failure. */
    private static final String NAME_SECONDS = "1";

    /** Environment variable with the file to write the HTTP port to. The image's health check reads that file. */
    private static final String PORT_FILE = "PORTFILE";

    /** EX_DATAERR of sysexits.h. The unit does not restart a node that exits with it. */
    private static final int DAMAGED_STATUS = 65;

    public static void main(String[] args) {
        // Java would drop the password for a provider's proxy. It reads this once, before its first request.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        if (Kvctl.isCommand(args)) {
            System.exit(Kvctl.run(args));
        }
        shortenDnsCaching();
        // Netty would record a stack trace for one buffer in 128. Each port has its own copy of Netty.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        System.getProperties().putIfAbsent("io.grpc.netty.shaded.io.netty.leakDetection.level", "disabled");
        SpringApplication application = new SpringApplication(CanvassApplication.class);
        application.setBannerMode(Banner.Mode.OFF);
        // StartLine logs a shorter summary.
        application.setLogStartupInfo(false);
        ConfigurationFiles.attach(application);
        if (System.getenv(PORT_FILE) != null) {
            // Without the variable, this listener would write a file to the working directory.
            application.addListeners(new WebServerPortFileWriter());
        }
        application.addListeners((ApplicationListener<ApplicationEvent>) event -> {
            if (event instanceof ApplicationEnvironmentPreparedEvent) {
                // An earlier listener has just configured logging.
                LogQueues.install();
                SpringApplication.getShutdownHandlers().add(LogQueues::close);
            } else if (event instanceof ApplicationPreparedEvent) {
                // No bean exists yet.
                OutOfMemoryExit.install();
            } else if (event instanceof ApplicationStartedEvent) {
                LowPriority.COMPACTIONS.lower();
            }
        });
        if (Systemd.supervises()) {
            runUnderSystemd(application, args);
        } else {
            application.run(args);
        }
    }

    private static void runUnderSystemd(SpringApplication application, String[] args) {
        try {
            ConfigurableApplicationContext context = application.run(args);
            LivenessExit.install(context.getBean(NodeHealth.class), () -> !context.isClosed());
        } catch (RuntimeException e) {
            StartFailureAnalyzer.damage(e).ifPresent(what -> {
                Systemd.reportStatus("CORRUPT: " + what);
                LogQueues.close();
                System.exit(DAMAGED_STATUS);
            });
            throw e;
        }
    }

    /** A peer that moves keeps its name but gets a new address, which the next reconnect must find. */
    private static void shortenDnsCaching() {
        Security.setProperty("networkaddress.cache.ttl", NAME_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", NAME_SECONDS);
    }
}
