package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Base64Url;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.http.request.RequestBody;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.service.Migrations;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Users;
import io.canvass.kv.store.KvQueries.Migrated;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/** {@code /v1/migration}: the calls of {@code kvctl migrate-etcd}. Their bodies are the messages of {@code migration.proto}. */
@Component
final class MigrationRequests implements Endpoints {
    private static final String PATH = "/v1/migration";
    private static final String LIST = "list";
    private static final String AFTER = "after";

    private final Migrations migrations;
    private final ReadBarrier reads;
    private final ObjectProvider<Users> users;

    MigrationRequests(Migrations migrations, ReadBarrier reads, ObjectProvider<Users> users) {
        this.migrations = migrations;
        this.reads = reads;
        this.users = users;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.of(PATH, "GET", Access.to(Right.ADMIN), this::read),
                Endpoint.of(PATH + "/{step}", "POST", Access.to(Right.ADMIN), this::apply));
    }

    private void read(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), List.of(LIST, AFTER));
        Migrated what = query.text(LIST).map(MigrationRequests::listed).orElse(Migrated.NOTHING);
        Bytes after = query.text(AFTER)
                .map(text -> Base64Url.decode(text).orElseThrow(() -> QueryParameters.invalid("The parameter 'after' must be base64url.")))
                .orElse(Bytes.EMPTY);
        send(request, response, migrations.read(what, after));
    }

    private static Migrated listed(String word) {
        return switch (word) {
            case "keys" -> Migrated.KEYS;
            case "leases" -> Migrated.LEASES;
            default -> throw QueryParameters.invalid("The parameter 'list' must be 'keys' or 'leases'.");
        };
    }

    private void apply(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters.parse(request.getQueryString(), List.of());
        RequestHeaders.requirePlainBody(request);
        if (RawPath.of(request).equals(PATH + "/keys")) {
            // A read, whose position is too long for a URL.
            byte[] after = RequestBody.bounded(request, migrations.maxStepBytes()).readOpaque();
            send(request, response, migrations.read(Migrated.KEYS, Bytes.wrap(after)));
            return;
        }
        RequestHeaders.requireContentType(request, MediaType.APPLICATION_PROTOBUF);
        if (RawPath.of(request).equals(PATH + "/users")) {
            send(request, response, users.getObject().copy(authEdit(request)));
            return;
        }
        if (RawPath.of(request).equals(PATH + "/check-users")) {
            send(request, response, users.getObject().checkCopy(authEdit(request)));
            return;
        }
        MigrationStep step;
        try {
            step = MigrationStep.parseFrom(RequestBody.bounded(request, migrations.maxStepBytes()).readOpaque());
        } catch (InvalidProtocolBufferException _) {
            throw QueryParameters.invalid("The body is not a MigrationStep.");
        }
        // The audit log shows only the path.
        if (!RawPath.of(request).equals(PATH + "/" + step.getKindCase().name().toLowerCase(Locale.ROOT))) {
            throw QueryParameters.invalid("The path must end with the kind of the step in the body.");
        }
        Result result = migrations.apply(step);
        if (result.hasRefused()) {
            throw WriteRefusals.of(result.getRefused());
        }
        send(request, response, result.getMigration());
    }

    private AuthEdit authEdit(HttpServletRequest request) throws IOException {
        try {
            return AuthEdit.parseFrom(RequestBody.bounded(request, migrations.maxStepBytes()).readOpaque());
        } catch (InvalidProtocolBufferException _) {
            throw QueryParameters.invalid("The body is not an AuthEdit.");
        }
    }

    private void send(HttpServletRequest request, HttpServletResponse response, Message body) throws IOException {
        Replies.stamp(request, response, reads.view());
        response.setHeader("Cache-Control", "no-store");
        Replies.send(response, MediaType.APPLICATION_PROTOBUF_VALUE, body.toByteArray());
    }
}
