package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.security.Call;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import static org.awaitility.Awaitility.await;

/** Calls the service layer directly, with authentication on and a store whose failures the test chooses. */
public abstract class ServiceTest {
    public static final LocalService SERVICE = new LocalService();

    public final LocalStore store = SERVICE.store;
    public final Rights rights = new Rights(store);

    private final List<Admitted> requests = new ArrayList<>();

    @BeforeEach
    void emptyStore() {
        store.reset();
    }

    @AfterEach
    void closeRequests() {
        requests.forEach(Admitted::close);
        await().pollDelay(Duration.ZERO).until(() -> SERVICE.hub.openCount() == 0);
    }

    /** @param header a complete Authorization header */
    public Admitted request(String header) {
        Optional<String> token = Optional.of(header.substring("Authorization: ".length()));
        Call call = new Call(SERVICE.security.identify(token, List.of(), ""),
                    "POST", "/test", "127.0.0.1", "test");
        requests.add(SERVICE.layer.admission.admit(call, Client.NONE));
        return requests.getLast();
    }

    public Admitted admin() {
        return request(Rights.ADMIN);
    }

    public void grant(long id, long ttlMillis) {
        store.apply(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setId(id).setTtlMillis(ttlMillis)).build());
    }

    /** Applies the write that is being answered. */
    public CompletableFuture<Result> applyLast() {
        return CompletableFuture.completedFuture(store.apply(store.commands().getLast()));
    }

    /** Wrapped, as the failure of a dependent future is. */
    public static <T> CompletableFuture<T> failure(ReplicationException.Reason reason) {
        return CompletableFuture.failedFuture(new CompletionException(new ReplicationException(reason, "Injected.")));
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
