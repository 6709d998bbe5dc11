package io.canvass.kv.node.service;

import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A write across two adjacent grants. */
class JoinedGrantsTest extends ServiceTest {
    private Call onHttp() {
        return request(rights.token("shards", Rights.grant(Right.WRITE, "a"), Rights.grant(Right.WRITE, "b"))).call();
    }

    private static Call onEtcdPort(Call call) {
        return new Call(
                ((Caller.Known) call.caller()).onEtcdPort(), call.method(), call.path(), call.remote(), call.id());
    }

    private static Result delete(Call call, String end) {
        KeyRange range = KeyRange.newBuilder().setStart(bytes("a")).setEnd(bytes(end)).build();
        Command command = Command.newBuilder().setDeleteRange(DeleteRange.newBuilder().setRange(range)).build();
        try (Admitted request = SERVICE.layer.admission.admit(call, Client.NONE)) {
            return request.run(() -> SERVICE.layer.writes.write(command, Repeat.UNSAFE));
        }
    }

    @Test
    void onlyAnEntryThatAsksForItJoinsGrants() {
        Call call = onEtcdPort(onHttp());
        assertThat(delete(call, "b").hasDeleted()).isTrue();
        assertThat(store.commands().getLast().getAuthority().getJoinsGrants()).isFalse();

        assertThat(delete(call, "c").hasDeleted()).isTrue();

        Command.Builder earlier = store.commands().getLast().toBuilder();
        earlier.getAuthorityBuilder().clearJoinsGrants();
        assertThat(store.apply(earlier.build()).getRefused().getReason()).isEqualTo(Refused.Reason.FORBIDDEN);
    }

    @Test
    void theHttpPortJoinsNone() {
        Call call = onHttp();
        assertThatThrownBy(() -> delete(call, "c")).hasMessageContaining("lacks");
    }
}
