package io.canvass.kv;

import java.io.IOException;
import java.net.BindException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.ConfigConfiguration;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.storage.StorageException;
import io.canvass.raft.transport.GrpcTransport;
import io.canvass.raft.transport.Transport;
import io.canvass.raft.transport.TransportConfig;
import io.canvass.raft.transport.TransportException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.server.PortInUseException;
import org.springframework.boot.web.server.WebServerException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

@Tag("full")
class WrongSettingsTest {
    /** Sets {@code server.address} to its default from application.yaml. */
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(ConfigConfiguration.class)
            .withPropertyValues("server.address=127.0.0.1");

    private static String belowFloor(String advice) {
        return ", but this release supports protocol versions from 15 on: remove the setting." + advice;
    }

    @ParameterizedTest
    @CsvSource({"protocol-version=15, 15, true", "protocol-version=16, 16, true", "pre-vote=false, 16, false"})
    void onlyItsOwnSettingTurnsPreVoteOff(String setting, int version, boolean preVote) {
        runner.withPropertyValues("kv.raft." + setting).run(context ->
                assertThat(context.getBean(KvProperties.class).raft())
                        .returns(version, KvProperties.Raft::protocolVersion)
                        .returns(preVote, KvProperties.Raft::preVote));
    }

    static Stream<Arguments> anInvalidSettingStopsStartupWithAnExplanation() {
        return Stream.of(
                arguments("kv.node.id=kv 1", "kv.node.id is \"kv 1\"" + origin("kv.node.id") + ", but it must be 1 to 63 letters,"
                        + " digits, '.', '_' or '-', starting with a letter or digit: correct it, or leave it out for the default."),
                arguments("kv.data-dir=", "kv.data-dir is \"\"" + origin("kv.data-dir")
                        + ", but it must name a directory: correct it, or leave it out for the default."),
                arguments("kv.raft.election-timeout=61s", "kv.raft.election-timeout is \"61s\"" + origin("kv.raft.election-timeout")
                        + ", but it must be from 50ms to 60s: correct it, or leave it out for the default."),
                arguments("kv.raft.heartbeat-interval=501ms", "kv.raft.heartbeat-interval is \"501ms\", but that is more than half of"
                        + " kv.raft.election-timeout (1000ms), so one late heartbeat could cause an election:"
                        + " set it to 500ms or less, or raise the election timeout."),
                arguments("kv.raft.election-timeout=soon", "kv.raft.election-timeout is \"soon\"" + origin("kv.raft.election-timeout")
                        + ", but that is not a duration such as 500ms, 10s or 2m: correct it, or leave it out for the default."),
                arguments("kv.value.max-size=2GB", "kv.value.max-size is \"2048MB\", but that is more than kv.raft.max-uncommitted-size"
                        + " (64MB), so the largest value could never be written:"
                        + " lower it, or raise kv.raft.max-uncommitted-size."),
                arguments("kv.raft.max-append-size=16MB", "kv.raft.max-append-size is \"16MB\", but that plus 1MB of overhead"
                        + " exceeds kv.peer.max-message-size (16MB): lower it, or raise kv.peer.max-message-size on all nodes."),
                arguments("kv.request.max-size=16MB", "kv.request.max-size is \"16MB\", but that plus 1MB of overhead"
                        + " exceeds kv.peer.max-message-size (16MB): lower it, or raise kv.peer.max-message-size on all nodes."),
                arguments("kv.txn.max-ops=10001", "kv.txn.max-ops is \"10001\"" + origin("kv.txn.max-ops")
                        + ", but it must be from 1 to 10000: correct it, or leave it out for the default."),
                arguments("kv.peer.max-message-size=9MB", "kv.peer.max-message-size is \"9MB\"" + origin("kv.peer.max-message-size")
                        + ", but it must be from 10MB to 256MB: correct it, or leave it out for the default."),
                arguments("kv.raft.max-append-size=1B", "kv.raft.max-append-size is \"1B\"" + origin("kv.raft.max-append-size")
                        + ", but it must be from 1KB to 64MB: correct it, or leave it out for the default."),
                arguments("kv.raft.protocol-version=17", "kv.raft.protocol-version is \"17\""
                        + origin("kv.raft.protocol-version")
                        + ", but it must be from 15 to 16: correct it, or leave it out for the default."),
                arguments("kv.raft.protocol-version=0", "kv.raft.protocol-version is \"0\""
                        + belowFloor(" To turn Pre-Vote off, set kv.raft.pre-vote=false.")),
                arguments("kv.raft.protocol-version=1", "kv.raft.protocol-version is \"1\"" + belowFloor("")),
                arguments("kv.raft.protocol-version=14", "kv.raft.protocol-version is \"14\"" + belowFloor("")),
                arguments("kv.raft.priority=-1", "kv.raft.priority is \"-1\"" + origin("kv.raft.priority")
                        + ", but it must be from 0 to 100: correct it, or leave it out for the default."),
                arguments("kv.raft.priority=101", "kv.raft.priority is \"101\"" + origin("kv.raft.priority")
                        + ", but it must be from 0 to 100: correct it, or leave it out for the default."),
                arguments("kv.peer.port=99999", "kv.peer.port is \"99999\"" + origin("kv.peer.port")
                        + ", but it must be from 0 to 65535: correct it, or leave it out for the default."),
                arguments("kv.etcd.port=8080", "kv.etcd.port is \"8080\", but that is also this node's HTTP port:"
                        + " give the etcd API a port of its own."),
                arguments("kv.etcd.port=9080", "kv.etcd.port is \"9080\", but that is also this node's peer port:"
                        + " give the etcd API a port of its own."),
                arguments("kv.peer.port=http", "kv.peer.port is \"http\"" + origin("kv.peer.port")
                        + ", but that is not a whole number: correct it, or leave it out for the default."),
                arguments("kv.cluster.id=mine", "kv.cluster.id is \"mine\"" + origin("kv.cluster.id") + ", but that is not a UUID such as"
                        + " 0c2f7a52-6f0e-4d3e-9a55-2f1d8f0f6a01: correct it, or leave it out for the default."),
                arguments("kv.cluster.id=", "kv.cluster.id is \"\"" + origin("kv.cluster.id")
                        + ", but it must not be empty: give it a value, or remove it."),
                arguments("kv.health.readiness.require-leader=maybe", "kv.health.readiness.require-leader is \"maybe\""
                        + origin("kv.health.readiness.require-leader")
                        + ", but that is not true or false: correct it, or leave it out for the default."),
                arguments("kv.raft.election-timout=2s", "There is no setting kv.raft.election-timout" + origin("kv.raft.election-timout")
                        + ". The nearest is kv.raft.election-timeout: correct the name, or remove it."),
                arguments("kv.memory.total=1MB", "kv.memory.total is \"1MB\", but that is only 1 MiB. The heap may use "
                        + (Runtime.getRuntime().maxMemory() >> 20) + " MiB, and the JVM and the log need 384 MiB."
                        + " That leaves less than the 64 MiB that the state store needs:"
                        + " give the node more memory, or reduce its heap (-XX:MaxRAMPercentage or -Xmx in JAVA_TOOL_OPTIONS)."),
                arguments("kv.cluster.voters=kv-1:9080", "kv.cluster.voters is \"kv-1:9080\", but an item must have the form"
                        + " id@host:peerPort or id@host:peerPort=httpUrl: use a value such as kv-0@kv-0.example.net:9080."),
                arguments("kv.cluster.voters=kv-1@a:9080,", "kv.cluster.voters is \"kv-1@a:9080,\", but one of its items is empty: remove"
                        + " the extra comma."),
                arguments("kv.cluster.voters=kv-1@fd00::1:9080", "kv.cluster.voters is \"kv-1@fd00::1:9080\", but an IPv6 address needs"
                        + " brackets: use a value such as kv-0@[fd00::1]:9080."),
                arguments("kv.cluster.voters=kv-1@[fd00:1]:9080", "kv.cluster.voters is \"kv-1@[fd00:1]:9080\", but \"[fd00:1]\" is not an"
                        + " IPv6 address in brackets: correct it."),
                arguments("kv.cluster.voters=kv-1@10.0.1:9080", "kv.cluster.voters is \"kv-1@10.0.1:9080\", but \"10.0.1\" is neither a"
                        + " host name nor a valid IPv4 address: correct it."),
                arguments("kv.cluster.voters=kv-1@a..b:9080", "kv.cluster.voters is \"kv-1@a..b:9080\", but \"a..b\" is not a valid"
                        + " host name: correct it."),
                arguments("kv.node.url=http://a..b:8080", "kv.node.url is \"http://a..b:8080\", but that is not the base URL of an HTTP API:"
                        + " use a URL such as http://kv-3.example.net:8080."),
                arguments("kv.cluster.voters=kv-1@a:70000", "kv.cluster.voters is \"kv-1@a:70000\", but its port is not between 1 and 65535:"
                        + " correct the port."),
                arguments("kv.cluster.voters=kv-1@a:9080=a:8080", "kv.cluster.voters is \"kv-1@a:9080=a:8080\", but \"a:8080\" is not"
                        + " the base URL of an HTTP API: use a URL such as http://kv-0.example.net:8080."),
                arguments("kv.cluster.voters=kv-1@a:9080,kv-1@b:9080", "kv.cluster.voters is \"kv-1@a:9080,kv-1@b:9080\", but it lists"
                        + " the node id kv-1 twice: give each voter a unique id."),
                arguments("kv.cluster.voters=kv-1@a:9080,kv-2@a:9080", "kv.cluster.voters is \"kv-1@a:9080,kv-2@a:9080\", but kv-1 and"
                        + " kv-2 have the same address a:9080: give each voter a unique address."),
                arguments("kv.cluster.voters=kv-0@a:9080,kv-2@b:9080", "kv.peer.advertise is \"\", but this node, kv-1, is not in"
                        + " kv.cluster.voters and needs an advertised address to join the cluster:"
                        + " set the address as host:port. If this node should be an initial voter, correct kv.node.id"
                        + " or the list."),
                arguments("kv.peer.advertise=kv-1", "kv.peer.advertise is \"kv-1\", but that is not host:port:"
                        + " use a value such as kv-3.example.net:9080."),
                arguments("kv.node.url=kv-1:8080", "kv.node.url is \"kv-1:8080\", but that is not the base URL of an HTTP API:"
                        + " use a URL such as http://kv-3.example.net:8080."),
                arguments("kv.raft.promotion.max-lag=-1", "kv.raft.promotion.max-lag is \"-1\"" + origin("kv.raft.promotion.max-lag")
                        + ", but it must be at least 0: correct it, or leave it out for the default."));
    }

    @Test
    void anAddressThatTheListContradictsIsRefused() {
        runner.withPropertyValues("kv.cluster.voters=kv-1@a:9080", "kv.peer.advertise=b:9080")
                .run(context -> assertRefused(context, "kv.peer.advertise is \"b:9080\", but kv.cluster.voters lists kv-1 at a:9080:"
                        + " remove the setting, or correct the list on every node."));
    }

    @Test
    void anUnderscoreInTheHostIsRefusedWithHttpsUnlessAUrlIsSet() {
        runner.withPropertyValues("kv.cluster.voters=kv-1@kv_1:9080", "server.ssl.bundle=http")
                .run(context -> assertRefused(context, "server.ssl is \"on\", but Java rejects TLS connections to kv_1,"
                        + " because the name contains an underscore: use another name or the IP address,"
                        + " or set the client URL in kv.cluster.voters or kv.node.url."));
        runner.withPropertyValues("kv.cluster.voters=kv-1@kv_1:9080=https://kv.example.net", "server.ssl.bundle=http")
                .withPropertyValues("kv.peer.insecure=true")
                .run(context -> assertThat(context).hasNotFailed());
        runner.withPropertyValues("kv.peer.advertise=kv_1:9080", "kv.node.url=https://kv.example.net", "server.ssl.bundle=http")
                .withPropertyValues("kv.peer.insecure=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aJoiningNodeNeedsAFixedPort() {
        runner.withPropertyValues("kv.cluster.voters=kv-0@127.0.0.1:9080", "kv.peer.port=0")
                .run(context -> assertRefused(context, "kv.peer.port is \"0\", but a node that joins a cluster needs a fixed port:"
                        + " choose a port."));
    }

    @Test
    void excessiveClockDriftIsRefusedIfLeaseReadsAreOn() {
        runner.withPropertyValues("kv.read.lease.enabled=true", "kv.read.lease.max-clock-drift=1s")
                .run(context -> assertRefused(context, "kv.read.lease.max-clock-drift is \"1000ms\", but that is not below"
                        + " kv.raft.election-timeout (1000ms), so the leader could never hold a lease: lower it, or raise the"
                        + " election timeout, or set kv.read.lease.enabled to false."));
        runner.withPropertyValues("kv.read.lease.max-clock-drift=1s").run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void anInvalidSettingStopsStartupWithAnExplanation(String setting, String sentence) {
        runner.withPropertyValues(setting)
                .run(context -> assertRefused(context, sentence));
    }

    private static void assertRefused(AssertableApplicationContext context, String sentence) {
        assertThat(context).getFailure().satisfies(failure -> assertThat(sentenceFor(failure)).isEqualTo(sentence));
    }

    @Test
    void otherPrefixesAreLeftToSpringBootsAnalyzers() {
        assertThat(new StartFailureAnalyzer().analyze(new IllegalStateException("of someone else"))).isNull();
    }

    @Test
    void aRefusedDataDirectoryIsReportedWithTheStoresMessage() {
        Throwable failure = new IllegalStateException("a bean", new StorageException("The directory belongs to kv-2: choose another."));
        assertThat(sentenceFor(failure)).isEqualTo("The directory belongs to kv-2: choose another.");
    }

    @Test
    void aTransportFailureIsReportedWithItsOwnMessage() {
        Throwable failure = new IllegalStateException("a bean", new TransportException("No certificate: write one."));
        assertThat(sentenceFor(failure)).isEqualTo("No certificate: write one.");
    }

    @Test
    void aTakenHttpPortIsNamedByItsProperty() {
        assertThat(sentenceFor(new PortInUseException(8080))).isEqualTo("server.port is \"8080\", but another process listens on"
                + " that port: stop that process, or choose another port.");
    }

    @Test
    void aMissingTemporaryDirectoryIsNamed() {
        Throwable failure = new WebServerException(
                "Unable to create tempDir. java.io.tmpdir is set to /nope", new NoSuchFileException("/nope/tomcat"));
        assertThat(sentenceFor(failure)).startsWith("java.io.tmpdir is \"").contains("/nope/tomcat").endsWith("-Djava.io.tmpdir=DIR.");
        assertThat(sentenceFor(new WebServerException("another", new IOException()))).startsWith("no sentence");
    }

    @Test
    void aTakenPeerPortIsNamedByItsProperty() {
        IOException ofTheJdk = new BindException("Address already in use");
        IOException ofNettysNativeTransport = new IOException("bind(..) failed with error(-98): Address already in use");
        for (IOException cause : List.of(ofTheJdk, ofNettysNativeTransport)) {
            withPlan(plan -> {
                RuntimeException failure = new TransportException("cannot listen", new IOException("no server", cause));
                assertThat(sentenceFor(plan.explainListenFailure(failure))).isEqualTo("kv.peer.port is \"9080\", but this node cannot"
                        + " listen on 127.0.0.1:9080 (" + cause.getMessage() + "): stop the process that holds the port, or choose"
                        + " another one here and for this node in kv.cluster.voters.");
            });
        }
    }

    /** A malformed IPv6 literal fails to resolve like an unknown name, but without a DNS query. */
    @Test
    void anUnresolvablePeerHostIsNamedByItsProperty() {
        runner.withPropertyValues("kv.peer.host=[::zz]", "kv.peer.insecure=true").run(context -> {
            ClusterPlan plan = context.getBean(ClusterPlan.class);
            assertThat(sentenceFor(plan.explainListenFailure(listenFailure(plan))))
                    .isEqualTo("kv.peer.host is \"[::zz]\", but that host cannot be resolved:"
                            + " use a name or IP address of this machine, or remove the setting.");
        });
    }

    private static TransportException listenFailure(ClusterPlan plan) {
        ReplicaKey self = new ReplicaKey(plan.nodeId(), UUID.randomUUID());
        try (GrpcTransport transport = GrpcTransport.open(TransportConfig.of(plan.clusterId(), self, plan.bindHost(), 0))) {
            return catchThrowableOfType(TransportException.class, () -> transport.start(new Transport.Listener() {
                @Override
                public void received(Transport.Inbound inbound) {}

                @Override
                public void peerLost(ReplicaKey peer, Lane lane) {}
            }, 1));
        }
    }

    @Test
    void otherTransportFailuresArePassedThrough() {
        withPlan(plan -> {
            RuntimeException failure = new IllegalStateException("no certificate");
            assertThat(plan.explainListenFailure(failure)).isSameAs(failure);
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theOutputHasTheMessageAndNoStackTrace(CapturedOutput output) {
        SpringApplication application = new SpringApplication(ConfigConfiguration.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        assertThatThrownBy(() -> application.run("--kv.cluster.voters=kv-0@a:9080", "--spring.main.banner-mode=off"))
                .isInstanceOf(Exception.class);
        assertThat(output).contains("this node, kv-1, is not in kv.cluster.voters").doesNotContain("\tat ");
    }

    private void withPlan(Consumer<ClusterPlan> check) {
        runner.run(context -> check.accept(context.getBean(ClusterPlan.class)));
    }

    private static String sentenceFor(Throwable failure) {
        return Optional.ofNullable(new StartFailureAnalyzer().analyze(failure))
                .map(FailureAnalysis::getDescription)
                .orElse("no sentence for " + failure);
    }

    private static String origin(String property) {
        return " (\"" + property + "\" from property source \"test\")";
    }
}
