package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import javax.net.ssl.SSLException;

import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.MoveLeaderRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.StatusRequest;
import io.canvass.proto.etcd.StatusResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.stub.MetadataUtils;
import org.awaitility.core.ConditionFactory;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A running store with the generator's connections to it: one gRPC connection to each node, as etcd's client has. */
final class Store {
    static final Path AUTHORITY = Path.of("ca.crt");
    /** Far longer than moving the largest state takes. */
    static final Duration TRANSFER_LIMIT = Duration.ofHours(1);

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(10);

    private final Servers servers;
    private final EventLoop loop;
    private final SslContext tls;
    private final KeyCalls calls = new KeyCalls(this::channel);
    private final RestCalls rest;
    private CpuMeter cpu = new CpuMeter(List::of);
    private List<ManagedChannel> connections = List.of();
    private List<Channel> channels = List.of();
    private volatile Servers.Credentials credentials = new Servers.Credentials("", "");

    Store(Servers servers, EventLoop loop) throws SSLException {
        this.servers = servers;
        this.loop = loop;
        tls = servers.withCertificate(GrpcSslContexts.forClient()).trustManager(AUTHORITY.toFile()).build();
        recover();
        rest = new RestCalls(servers, () -> credentials.token(), calls::anyKey, loop);
    }

    /** Ends all faults, and waits until each node serves reads. It logs in again, because etcd forgets its tokens at a restart. */
    void recover() {
        connections.forEach(ManagedChannel::shutdownNow);
        nodes().forEach(node -> servers.links().delay(node, ZonedCluster.ONE_WAY));
        servers.startAll();
        connections = nodes().stream().map(this::connect).toList();
        credentials = servers.logIn(connections.getLast());
        channels = connections.stream().map(connection -> withToken(connection, credentials.token())).toList();
        channels.forEach(channel -> patiently("a read").until(() -> reads(channel)));
    }

    /** Waits for a linearizable read on a node that is starting. A connection that failed would delay its next dial. */
    void awaitServing(NamespacedNode node) {
        patiently("a read on " + node).atMost(TRANSFER_LIMIT).pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsMatching(e -> e instanceof StatusRuntimeException || e instanceof IOException)
                .until(() -> {
                    assertThat(node.isRunning()).as("%s is running", node).isTrue();
                    new Socket(InetAddress.ofLiteral(node.address()), ZonedCluster.ETCD_PORT).close();
                    ManagedChannel connection = connect(node);
                    try {
                        return reads(withToken(connection, servers.logIn(connection).token()));
                    } finally {
                        connection.shutdownNow();
                    }
                });
    }

    private static boolean reads(Channel channel) {
        RangeRequest read = RangeRequest.newBuilder().setKey(Keys.FROM).build();
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_LIMIT).range(read).hasHeader();
    }

    NamespacedNode leader() {
        return patiently("a leader").until(() -> nodes().stream().filter(this::leads).findFirst(), Optional::isPresent).orElseThrow();
    }

    void makeLeader(NamespacedNode node) {
        patiently("the leadership of " + node).until(() -> {
            if (!leads(node)) {
                var _ = maintenance(leader()).moveLeader(MoveLeaderRequest.newBuilder().setTargetID(status(node).getHeader().getMemberId()).build());
            }
            return leads(node);
        });
    }

    Servers servers() {
        return servers;
    }

    List<NamespacedNode> nodes() {
        return servers.nodes();
    }

    EventLoop loop() {
        return loop;
    }

    Load load() {
        cpu.begin();
        return new Load(loop, cpu::end);
    }

    /** Starts a new measurement with the next load. */
    void resetCpu() {
        cpu = new CpuMeter(() -> nodes().stream().map(NamespacedNode::pid).toList());
    }

    CpuMeter cpu() {
        return cpu;
    }

    KeyCalls calls() {
        return calls;
    }

    RestCalls rest() {
        return rest;
    }

    Channel channel(int turn) {
        return channels.get(turn % channels.size());
    }

    List<Channel> channels() {
        return channels;
    }

    List<Channel> channelsExcept(NamespacedNode node) {
        int index = nodes().indexOf(node);
        return IntStream.range(1, channels.size()).mapToObj(i -> channel(index + i)).toList();
    }

    Channel asAdmin(NamespacedNode node) {
        return withToken(connections.get(nodes().indexOf(node)), credentials.adminToken());
    }

    /** With the token of the last login. */
    Channel asApplication(Channel connection) {
        return withToken(connection, credentials.token());
    }

    double meanResidentBytes() {
        return memoryBytes("VmRSS").average().orElseThrow();
    }

    long peakResidentBytes() {
        return memoryBytes("VmHWM").max().orElseThrow();
    }

    /** Of the running nodes. */
    private LongStream memoryBytes(String field) {
        return nodes().stream().filter(NamespacedNode::isRunning)
                .map(node -> shell("grep " + field + " /proc/" + node.pid() + "/status"))
                .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")));
    }

    /** Of the running nodes. */
    Duration cpuTime() {
        return nodes().stream().map(node -> cpuTime(node.pid())).reduce(Duration.ZERO, Duration::plus);
    }

    static Duration cpuTime(long pid) {
        return ProcessHandle.of(pid).flatMap(process -> process.info().totalCpuDuration()).orElse(Duration.ZERO);
    }

    @Override
    public String toString() {
        return servers.name();
    }

    ManagedChannel connect(NamespacedNode node) {
        return NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral(node.address()), ZonedCluster.ETCD_PORT))
                .overrideAuthority(node.id())
                .sslContext(tls)
                .eventLoopGroup(loop)
                .channelType(EpollSocketChannel.class)
                .executor(this::runOnLoop)
                .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .disableRetry()
                .build();
    }

    private void runOnLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    private static Channel withToken(Channel channel, String token) {
        Metadata headers = new Metadata();
        headers.put(TOKEN, token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private boolean leads(NamespacedNode node) {
        StatusResponse status = status(node);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    StatusResponse status(NamespacedNode node) {
        return maintenance(node).status(StatusRequest.getDefaultInstance());
    }

    private MaintenanceGrpc.MaintenanceBlockingStub maintenance(NamespacedNode node) {
        return MaintenanceGrpc.newBlockingStub(asAdmin(node)).withDeadlineAfter(CALL_LIMIT);
    }

    private ConditionFactory patiently(String event) {
        return await(event + " in " + this).atMost(Duration.ofSeconds(30)).pollDelay(Duration.ZERO).ignoreException(StatusRuntimeException.class);
    }
}
