package io.canvass.kv.wholeservice.kvctl;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.canvass.client.CanvassClient;
import io.canvass.client.DeniedException;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.keys.folder.FolderInternals;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("full")
@Timeout(300)
class PrefixFollowerTest {
    private static final String VALID = Rights.ADMIN.substring("Authorization: Bearer ".length());

    @AutoClose("stop")
    private final TestServer server = TestServer.guarded();

    /** The second pull fails, so that the follower needs a new client. The third ends the test. */
    private void follow(BooleanSupplier renewable, String... tokens) throws InterruptedException {
        Iterator<String> next = List.of(tokens).iterator();
        AtomicInteger pulls = new AtomicInteger();
        FolderInternals.Pull pull = _ -> switch (pulls.incrementAndGet()) {
            case 1 -> 0;
            case 2 -> throw new ToolException(ExitStatus.REFUSED, "failed");
            default -> throw new InterruptedException("pulled again");
        };
        CanvassClient.Builder clients = CanvassClient.builder().nodes("http://127.0.0.1:" + server.port())
                .timeout(Duration.ofMinutes(1));
        FolderInternals.follow("a/", pull, () -> clients.token(next.next()).build(), renewable);
    }

    @Test
    void aRefusedTokenEndsOnlyAFirstPullOrOneThatExpectsNoOther() {
        assertThatThrownBy(() -> follow(() -> true, VALID, "late", VALID)).hasMessage("pulled again");
        assertThatThrownBy(() -> follow(() -> false, VALID, "revoked", VALID)).isInstanceOf(DeniedException.class);
        assertThatThrownBy(() -> follow(() -> true, "wrong", VALID)).isInstanceOf(DeniedException.class);
    }
}
