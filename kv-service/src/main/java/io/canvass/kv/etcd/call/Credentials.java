package io.canvass.kv.etcd.call;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

import com.google.protobuf.Message;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.store.model.AuthValidity;
import io.grpc.Metadata;
import io.grpc.Status;

/** Reads who sent a call. */
final class Credentials {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";

    private Credentials() {}

    /** @param denial etcd's answer if the caller is not, or is no longer, authenticated */
    record Identity(Caller caller, Status denial) {
        Identity {
            caller = caller instanceof Caller.Known known ? known.onEtcdPort() : caller;
        }
    }

    static Identity identify(Metadata metadata, Link link, Security security) {
        if (!security.isOn()) {
            return new Identity(new Caller.Anybody(), EtcdError.NO_USER.status());
        }
        Set<String> tokens = tokens(metadata, TOKEN);
        if (tokens.isEmpty()) {
            tokens = tokens(metadata, AUTHORIZATION);
        }
        if (tokens.isEmpty()) {
            EtcdError denial = link.certificates().isEmpty() ? EtcdError.NO_USER : EtcdError.PERMISSION_DENIED;
            return new Identity(security.identify(Optional.empty(), link.certificates(), link.address()),
                    denial.status());
        }
        // A proxy and this node might each use a different one of several tokens.
        Caller caller = tokens.size() > 1
                ? new Caller.Nobody("The call has several tokens.")
                : security.identify(
                        Optional.of(BEARER + tokens.iterator().next()), link.certificates(), link.address());
        return new Identity(caller, EtcdError.INVALID_TOKEN.status());
    }

    private static Set<String> tokens(Metadata metadata, Metadata.Key<String> key) {
        Set<String> tokens = new HashSet<>();
        Iterable<String> values = metadata.getAll(key);
        if (values != null) {
            for (String value : values) {
                tokens.add(value.regionMatches(true, 0, BEARER, 0, BEARER.length()) ? value.substring(BEARER.length()) : value);
            }
        }
        tokens.remove("");
        return tokens;
    }

    /** The user and role of a request as a query, for the audit log. It never has a password. */
    static String namesIn(Message request) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        request.getAllFields().forEach((field, value) -> {
            if (Set.of("name", "user", "role").contains(field.getName()) && value instanceof String name && AuthValidity.isUserName(name)) {
                query.add(field.getName() + "=" + name);
            }
        });
        return query.toString();
    }
}
