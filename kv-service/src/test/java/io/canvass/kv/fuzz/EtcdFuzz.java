package io.canvass.kv.fuzz;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.etcd.RawHttp.Reply;
import io.canvass.proto.etcd.AlarmRequest;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.canvass.proto.etcd.CampaignRequest;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.WatchRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Fuzzes one node's etcd port with gRPC frames, JSON and broken HTTP/1.1. Each connection derives from its number. */
public final class EtcdFuzz {
    private static final int LISTEN_MILLIS = 15;

    private static final List<MethodDescriptor> METHODS = List.of(
                    PutRequest.getDescriptor(), WatchRequest.getDescriptor(), LeaseGrantRequest.getDescriptor(), LockRequest.getDescriptor(),
                    CampaignRequest.getDescriptor(), AlarmRequest.getDescriptor(), AuthenticateRequest.getDescriptor())
            .stream()
            .flatMap(message -> message.getFile().getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .toList();

    private static final List<PeerConnections.Call> CALLS = METHODS.stream()
            .map(method -> new PeerConnections.Call("/" + method.getService().getFullName() + "/" + method.getName(), method.getInputType()))
            .toList();

    /** The methods that answer at once, and their JSON paths. */
    private static final Map<String, String> SHORT = new TreeMap<>(Map.ofEntries(
            Map.entry("Range", "kv/range"), Map.entry("Put", "kv/put"), Map.entry("DeleteRange", "kv/deleterange"),
            Map.entry("Txn", "kv/txn"), Map.entry("Compact", "kv/compaction"), Map.entry("LeaseGrant", "lease/grant"),
            Map.entry("LeaseRevoke", "lease/revoke"), Map.entry("LeaseTimeToLive", "lease/timetolive"), Map.entry("Unlock", "lock/unlock"),
            Map.entry("Proclaim", "election/proclaim"), Map.entry("Resign", "election/resign"), Map.entry("Leader", "election/leader"),
            Map.entry("Alarm", "maintenance/alarm"), Map.entry("Authenticate", "auth/authenticate")));

    private static final Map<String, String> LONG = new TreeMap<>(Map.of(
            "Watch", "watch", "LeaseKeepAlive", "lease/keepalive", "Lock", "lock/lock", "Campaign", "election/campaign",
            "Observe", "election/observe", "RangeStream", "kv/rangestream"));

    private static final int INTERNAL = 13;

    private final int port;

    public EtcdFuzz(int port) {
        this.port = port;
    }

    /** Sends one connection's traffic, and describes the failed check, if any. */
    public Optional<String> next(long number) throws IOException {
        Random random = new Random(number);
        return switch (random.nextInt(5)) {
            case 0, 1 -> sendUnread(PeerConnections.bytes(random.nextLong(), CALLS));
            case 2 -> sendUnread(damagedHttp(random));
            default -> askInJson(random);
        };
    }

    private Optional<String> sendUnread(byte[] bytes) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(LISTEN_MILLIS);
            socket.getOutputStream().write(bytes);
            byte[] _ = socket.getInputStream().readNBytes(1 << 20);
        } catch (SocketTimeoutException | SocketException _) {
            // The node may wait for more data or close the connection.
        }
        try (RawHttp http = new RawHttp(port)) {
            Reply health = http.get("/health");
            return health.status() == 200 ? Optional.empty() : Optional.of("The node is not healthy: " + health);
        }
    }

    private static byte[] damagedHttp(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(3); i >= 0; i--) {
            Map.Entry<String, String> method = pick(random.nextBoolean() ? SHORT : LONG, random);
            String body = body(method.getKey(), random) + (random.nextBoolean() ? "" : body(method.getKey(), random));
            String path = "/v3/" + method.getValue();
            text.append(random.nextBoolean()
                    ? RawHttp.request(path, body, random.nextBoolean() ? "Expect: 100-continue" : "Connection: close")
                    : RawHttp.head("POST", path, "Transfer-Encoding: chunked") + Integer.toHexString(body.length()) + "\r\n" + body
                            + "\r\n0\r\n\r\n");
        }
        byte[] bytes = text.toString().getBytes(StandardCharsets.ISO_8859_1);
        for (int i = random.nextInt(3); i > 0; i--) {
            bytes[random.nextInt(Math.min(bytes.length, 120))] = (byte) random.nextInt(256);
        }
        return random.nextInt(3) == 0 ? new RandomMessages(random).spoil(bytes) : bytes;
    }

    private Optional<String> askInJson(Random random) throws IOException {
        Map.Entry<String, String> method = pick(SHORT, random);
        String body = body(method.getKey(), random);
        try (RawHttp http = new RawHttp(port)) {
            Reply reply = http.post("/v3/" + method.getValue(), body);
            JsonNode json = reply.json();
            boolean documented = reply.status() == 200
                    ? json.has("header")
                    : json.path("code").asInt(INTERNAL) != INTERNAL
                            && json.path("message").asString().matches("(?s)(etcdserver|canvass|election|grpc): .*|.*leader.*");
            return documented
                    ? Optional.empty()
                    : Optional.of(method.getValue() + " answered " + reply + " to " + body.substring(0, Math.min(body.length(), 2000)));
        }
    }

    private static Map.Entry<String, String> pick(Map<String, String> methods, Random random) {
        return List.copyOf(methods.entrySet()).get(random.nextInt(methods.size()));
    }

    private static String body(String name, Random random) {
        MethodDescriptor method = METHODS.stream().filter(each -> each.getName().equals(name)).findFirst().orElseThrow();
        byte[] json = print(new RandomMessages(random).of(method.getInputType())).getBytes(StandardCharsets.UTF_8);
        return new String(random.nextBoolean() ? json : new BodyNoise(random).spoil(json), StandardCharsets.ISO_8859_1);
    }

    private static String print(Object value) {
        return switch (value) {
            case Message message -> message.getAllFields().entrySet().stream()
                    .map(field -> "\"" + field.getKey().getName() + "\":" + print(field.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
            case List<?> items -> items.stream().map(EtcdFuzz::print).collect(Collectors.joining(",", "[", "]"));
            case ByteString bytes -> print(Base64.getEncoder().encodeToString(bytes.toByteArray()));
            case EnumValueDescriptor constant -> print(constant.getName());
            default -> JsonMapper.shared().writeValueAsString(value);
        };
    }

    /** Revokes all leases, including those whose chosen IDs are negative. */
    void endLeases() throws IOException {
        try (RawHttp http = new RawHttp(port)) {
            for (JsonNode lease : http.post("/v3/lease/leases", "").json().path("leases")) {
                http.post("/v3/lease/revoke", lease.toString());
            }
        }
    }
}
