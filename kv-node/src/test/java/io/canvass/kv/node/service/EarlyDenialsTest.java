package io.canvass.kv.node.service;

import java.util.List;
import java.util.Optional;

import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A node that has crashed lacks its latest tokens and roles until it has applied its log again. */
class EarlyDenialsTest extends ServiceTest {
    private static final String UNKNOWN = "Authorization: Bearer " + "x".repeat(43);

    private final Security security = SERVICE.security;
    private volatile boolean caughtUp;

    @BeforeEach
    void start() {
        security.deferDenialsUntil(() -> caughtUp);
    }

    @AfterEach
    void catchUp() {
        caughtUp = true;
    }

    @Test
    void anUnknownTokenIsDeniedOnlyByANodeThatHasCaughtUp() {
        Call early = request(UNKNOWN).call();
        assertThat(refusal(early)).contains(Refusal.Kind.STARTING);

        caughtUp = true;
        assertThat(refusal(early)).as("a token that was looked up before").contains(Refusal.Kind.STARTING);
        assertThat(refusal(request(UNKNOWN).call())).contains(Refusal.Kind.UNAUTHENTICATED);
    }

    @Test
    void soIsAMissingRight() {
        Call reader = request(rights.token("reader", Rights.grant(Right.READ, "a"))).call();
        assertThat(refusal(reader)).contains(Refusal.Kind.STARTING);

        caughtUp = true;
        assertThat(refusal(reader)).contains(Refusal.Kind.FORBIDDEN);
    }

    @Test
    void knownRightsAndMissingCredentialsNeedNoWait() {
        assertThat(refusal(admin().call())).isEmpty();
        assertThat(refusal(request(rights.token("boss", Rights.grant(Right.ADMIN, ""))).call())).isEmpty();
        Call silent = new Call(security.identify(Optional.empty(), List.of(), ""), "GET", "/test", "127.0.0.1", "test");
        assertThat(refusal(silent)).contains(Refusal.Kind.UNAUTHENTICATED);
    }

    private Optional<Refusal.Kind> refusal(Call call) {
        try {
            SERVICE.layer.admission.authorize(call, () -> List.of(RequiredPermission.of(Right.ADMIN)));
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(Refusal.from(e).orElseThrow().kind());
        }
    }
}
