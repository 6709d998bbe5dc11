package io.canvass.kv.etcd.cluster;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.security.DeniedException;
import io.canvass.kv.service.Logins;
import io.canvass.proto.etcd.AuthGrpc;
import io.canvass.proto.etcd.AuthStatusRequest;
import io.canvass.proto.etcd.AuthStatusResponse;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.canvass.proto.etcd.AuthenticateResponse;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Component;

/** etcd's login. The password is a Canvass token, and is returned as the session's token, so it is valid on every node. */
@Component
final class AuthService extends AuthGrpc.AuthImplBase {
    private final Calls calls;
    private final Headers headers;
    private final Logins logins;

    AuthService(Calls calls, Headers headers, Logins logins) {
        this.calls = calls;
        this.headers = headers;
        this.logins = logins;
    }

    @Override
    public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> out) {
        calls.anonymous(out, () -> AuthStatusResponse.newBuilder()
                .setHeader(headers.now())
                .setEnabled(logins.areRequired())
                // etcd counts from 1.
                .setAuthRevision(logins.authRevision() + 1)
                .build());
    }

    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
        calls.anonymous(out, () -> {
            if (!logins.areRequired()) {
                throw EtcdError.AUTHENTICATION_OFF.exception();
            }
            // A password that was read from a file may end in a line break, which no header can carry.
            String token = request.getPassword().strip();
            try {
                logins.verify(request.getName(), token);
            } catch (DeniedException _) {
                throw EtcdError.AUTHENTICATION_FAILED.exception();
            }
            return AuthenticateResponse.newBuilder().setHeader(headers.now()).setToken(token).build();
        });
    }
}
