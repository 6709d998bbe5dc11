package io.canvass.kv.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.etcd.call.EtcdPort;
import io.canvass.raft.transport.Ports;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** A real node with the etcd port on, which is the only voter and runs in the test's JVM. */
public final class EtcdNode implements AutoCloseable {
    private final Path folder;
    private final ConfigurableApplicationContext context;
    private final ManagedChannel channel;

    private static final class Shared {
        static final EtcdNode NODE = start();

        static {
            Runtime.getRuntime().addShutdownHook(new Thread(NODE::close));
        }
    }

    private EtcdNode(Path folder, ConfigurableApplicationContext context) {
        this.folder = folder;
        this.context = context;
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", etcdPort(), InsecureChannelCredentials.create())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** Lives until the JVM ends. Use your own key prefixes, and expect other tests to compact. */
    public static EtcdNode shared() {
        return Shared.NODE;
    }

    /** @param settings such as {@code --kv.txn.max-ops=4}; the dashes are optional */
    public static EtcdNode start(String... settings) {
        Path folder;
        try {
            folder = Files.createTempDirectory("etcd-node");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> all = new LinkedHashMap<>();
        Stream<String> defaults = Stream.of(
                "server.port=" + Ports.next(), "kv.peer.port=" + Ports.next(), "kv.etcd.port=" + Ports.next(),
                "kv.data-dir=" + folder, "kv.shutdown.lame-duck=0s", "kv.disk.min-free=0B", "spring.main.banner-mode=off");
        Stream.concat(defaults, Stream.of(settings))
                .map(setting -> setting.replaceFirst("^--", ""))
                .forEach(setting -> all.put(setting.split("=", 2)[0], "--" + setting));
        SpringApplication application = new SpringApplication(CanvassApplication.class);
        application.setRegisterShutdownHook(false);
        return new EtcdNode(folder, application.run(all.values().toArray(String[]::new)));
    }

    /** A plaintext channel that the node's tests share. Do not close it. */
    public ManagedChannel channel() {
        return channel;
    }

    public int etcdPort() {
        return bean(EtcdPort.class).port();
    }

    /** The base URL of the HTTP port, without a trailing slash. */
    public String httpUrl() {
        String scheme = context.getEnvironment().containsProperty("server.ssl.bundle") ? "https" : "http";
        return scheme + "://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port");
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    public boolean hasCreated(String bean) {
        return context.getBeanFactory().containsSingleton(bean);
    }

    /** Stops the node as SIGTERM does. */
    @Override
    public void close() {
        context.close();
        channel.shutdownNow();
        FileSystemUtils.deleteRecursively(folder.toFile());
    }
}
