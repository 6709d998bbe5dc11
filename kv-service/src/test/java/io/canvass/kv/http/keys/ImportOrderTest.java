package io.canvass.kv.http.keys;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.http.json.NdjsonLines;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.proto.kv.v1.Command;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;

/** An import reads on while a transaction is in flight. Its answer must not depend on how far it has read. */
class ImportOrderTest extends ApiTest {
    private static final int TRANSACTION_LINES = 512;
    private static final String LEASED = "{\"key\":\"leased\",\"value\":\"\",\"lease\":7}\n";
    private static final String INVALID = "{\"key\":1}\n";

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "1, false", "1, true", "2, false", "2, true"})
    void anImportEndsAtItsFirstFailure(int failing, boolean invalidLineFollows) {
        answerLateExcept(failing);
        int written = failing * TRANSACTION_LINES;
        String rest = invalidLineFollows ? INVALID : entries("later", 2 * TRANSACTION_LINES);

        JsonNode problem = send(entries("k", written + TRANSACTION_LINES + 1) + LEASED + rest);

        assertThat(problem.path("detail").asString())
                .startsWith("In lines " + (written + 1) + " to " + (written + TRANSACTION_LINES) + " the import stopped");
        assertThat(problem.path("line").asInt()).isEqualTo(written + 1);
        assertThat(problem.path("imported").asInt()).isEqualTo(written);
        assertThat(problem.path("leased").asInt()).isZero();
        assertThat(store.commands()).as("the transactions that were sent").hasSize(failing + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aTransactionInFlightCountsWhenALaterLineIsInvalid(int transactions) {
        answerLateExcept(-1);
        int written = transactions * TRANSACTION_LINES;

        JsonNode problem = send(entries("k", written + 1) + LEASED + INVALID);

        assertThat(problem.path("line").asInt()).isEqualTo(written + 3);
        assertThat(problem.path("imported").asInt()).isEqualTo(written);
        assertThat(problem.path("leased").asInt()).isOne();
        assertThat(problem.path("outcome").asString()).isEqualTo("unknown");
        assertThat(store.contents()).hasSize(written);
    }

    /** @param failing the number of the transaction that fails, starting at 0 */
    private void answerLateExcept(int failing) {
        store.answerWritesBy(() -> {
            Command command = store.commands().getLast();
            boolean fails = store.commands().size() - 1 == failing;
            return CompletableFuture.supplyAsync(() -> {
                if (fails) {
                    throw new ReplicationException(Reason.NO_QUORUM, "It rains.");
                }
                return store.apply(command);
            }, CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS));
        });
    }

    private JsonNode send(String body) {
        return http.post("/v1/import", NdjsonLines.MEDIA_TYPE, body).json();
    }

    private static String entries(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{\"key\":\"" + prefix + i + "\",\"value\":\"\"}\n")
                .collect(Collectors.joining());
    }
}
