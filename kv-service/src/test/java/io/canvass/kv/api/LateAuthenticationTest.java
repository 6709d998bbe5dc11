package io.canvass.kv.api;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.replication.Replication;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Command;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A node that takes itself for current may not know yet that etcd's {@code auth enable} has run. */
class LateAuthenticationTest extends ApiTest {
    @ParameterizedTest
    @ValueSource(strings = {"/v1/compact", "/v1/cluster/members/kv-2"})
    void itCatchesUpBeforeAChangeThatTheLogDoesNotAuthorize(String path) {
        store.age(new Replication.Staleness(OptionalLong.of(1), OptionalLong.of(0)));
        store.answerReadsBy(() -> {
            AuthEdit.User.Builder root = AuthEdit.User.newBuilder().setName("root").addRole("root");
            store.apply(Command.newBuilder().setAuthEdit(AuthEdit.newBuilder().setAddUser(root)).build());
            store.apply(Command.newBuilder().setAuthEdit(AuthEdit.newBuilder().setRequire(true)).build());
            return CompletableFuture.completedFuture(null);
        });

        assertThat((path.endsWith("compact") ? http.json(path, "{\"revision\":1}") : http.delete(path)).status()).isEqualTo(401);
    }
}
