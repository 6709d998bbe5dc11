package io.canvass.client;

import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;

import io.canvass.test.CanvassServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.ClusterApi;
import org.openapitools.client.api.KeysApi;
import org.openapitools.client.api.LeasesApi;
import org.openapitools.client.api.LocksApi;
import org.openapitools.client.api.OperationsApi;
import org.openapitools.client.model.Deleted;
import org.openapitools.client.model.GrantLeaseRequest;
import org.openapitools.client.model.Holder;
import org.openapitools.client.model.Lease;
import org.openapitools.client.model.Member;
import org.openapitools.client.model.Page;
import org.openapitools.client.model.Receipt;
import org.openapitools.client.model.TakeLockRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

/** The generated client compiles and can read a node's responses. */
@Tag("full")
class GeneratedClientIT {
    @TempDir
    private static Path folder;

    private static CanvassServer node;
    private static ApiClient client;

    @BeforeAll
    static void start() {
        node = CanvassServer.start();
        client = new ApiClient().setBasePath(node.url());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void aValueIsWrittenAndReadByteForByte() throws Exception {
        KeysApi keys = new KeysApi(client);
        byte[] value = {0, (byte) 0xff, '"', '\n'};
        Path file = Files.write(folder.resolve("value"), value);
        Receipt receipt = call(Receipt.class, keys, "putKey", "app/color", file.toFile());
        assertThat(receipt.getVersion()).isEqualTo(1);
        assertThat(receipt.getLease()).isNull();

        assertThat(call(File.class, keys, "getKey", "app/color")).hasBinaryContent(value);
        assertThat(call(Page.class, keys, "getRange", "app/").getCount()).isEqualTo(1);
        assertThat(call(Deleted.class, keys, "deleteKey", "app/color").getDeleted()).isEqualTo(1);
        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> call(File.class, keys, "getKey", "app/color"))
                .satisfies(missing -> assertThat(missing.getCode()).isEqualTo(404));
    }

    @Test
    void aLockIsTakenWithALease() throws Exception {
        Lease lease = call(Lease.class, new LeasesApi(client), "grantLease", new GrantLeaseRequest().ttl("40d"));
        TakeLockRequest mine = new TakeLockRequest().owner("me").lease(lease.getId());
        Holder holder = call(Holder.class, new LocksApi(client), "takeLock", "job", mine);
        assertThat(holder.getToken()).isPositive();
        assertThat(holder.getLease()).isEqualTo(lease.getId());
    }

    @Test
    void theClusterIsShown() throws Exception {
        ClusterApi cluster = new ClusterApi(client);
        assertThat(cluster.getCluster().getMembers()).hasSize(1);
        Member member = Objects.requireNonNull(cluster.getMembers().getMembers()).getFirst();
        assertThat(cluster.getMember(member.getId()).getVoter()).isTrue();
        assertThat(new OperationsApi(client).getVersion()).asInstanceOf(MAP).containsKeys("version", "java");
        assertThat(new OperationsApi(client).getAlarms().getAlarms()).isEmpty();
    }

    /** Calls a method and passes null for the remaining arguments, so that new optional API parameters do not break this test. */
    private static <T> T call(Class<T> type, Object api, String name, Object... first) throws Exception {
        Method method = Stream.of(api.getClass().getMethods())
                .filter(candidate -> candidate.getName().equals(name))
                .findFirst()
                .orElseThrow();
        try {
            return type.cast(method.invoke(api, Arrays.copyOf(first, method.getParameterCount())));
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof ApiException refused) {
                throw refused;
            }
            throw e;
        }
    }
}
