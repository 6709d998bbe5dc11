package io.canvass.kv.etcd.auth;

import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.canvass.proto.etcd.AuthGrpc;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.LeaseGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Makes calls that are written as {@code CALLER METHOD REQUEST}, with the request in protobuf's text format. */
public record Script(Channel channel) {
    /**
     * @param line the caller is {@code -}, {@code NAME:PASSWORD} or a token
     * @return the response without its header, or the error
     */
    public String run(String line) {
        List<String> parts = List.of((line + " ").split(" ", 3));
        try {
            Metadata metadata = new Metadata();
            String caller = parts.getFirst();
            if (!caller.equals("-")) {
                metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), caller.contains(":") ? logIn(caller) : caller);
            }
            Message response = call(parts.get(1), parts.get(2), metadata);
            return TextFormat.printer().emittingSingleLine(true)
                    .printToString(response.toBuilder().clearField(response.getDescriptorForType().findFieldByName("header"))).strip();
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Runs calls that must succeed. */
    public void setUp(String caller, String lines) {
        lines.lines().forEach(line -> assertThat(run(caller + " " + line)).as(line).doesNotMatch("[A-Z_]{4,}: .*"));
    }

    public String logIn(String login) {
        int colon = login.indexOf(':');
        return AuthGrpc.newBlockingStub(channel)
                .authenticate(AuthenticateRequest.newBuilder().setName(login.substring(0, colon)).setPassword(login.substring(colon + 1)).build())
                .getToken();
    }

    @SuppressWarnings("unchecked")
    private Message call(String name, String text, Metadata metadata) {
        var method = (MethodDescriptor<Message, Message>) Stream.of(
                        AuthGrpc.getServiceDescriptor(), KVGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .filter(known -> name.equals(known.getBareMethodName()))
                .findFirst()
                .orElseThrow();
        Message.Builder request = method.parseRequest(InputStream.nullInputStream()).toBuilder();
        try {
            TextFormat.merge(text, request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
        return ClientCalls.blockingUnaryCall(
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata)), method,
                CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(1)), request.build());
    }
}
