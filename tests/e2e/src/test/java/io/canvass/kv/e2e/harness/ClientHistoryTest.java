package io.canvass.kv.e2e.harness;

import java.util.List;
import java.util.Optional;

import io.canvass.raft.simulation.Operation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies that the checker of {@link LinearizableUnderFaultsIT} rejects the responses of a faulty cluster. */
class ClientHistoryTest {
    private static final String KEY = "k";
    private static final Http.Reply NO_ANSWER = new Http.Reply(Http.Reach.LOST, 0, "", 0, "timed out", true);
    private static final Http.Reply NOT_FOUND = answer(404, "{}");

    private final ClientHistory history = new ClientHistory();

    private static Http.Reply answer(int status, String body) {
        return new Http.Reply(Http.Reach.ANSWERED, status, "", 0, body, false);
    }

    private static Http.Reply writtenOver(String value) {
        return answer(200, "{\"prev\":{\"value\":\"" + value + "\"}}");
    }

    private Operation sent(String value) {
        return new Operation(
                KEY, Operation.Kind.WRITE, history.now(), Operation.NEVER, Optional.of(value), Optional.empty(), false);
    }

    private void write(String value, Http.Reply reply) {
        history.write("node", sent(value), reply);
    }

    private void read(String value) {
        history.read("node", KEY, history.now(), answer(200, value));
    }

    @BeforeEach
    void createKeyWithValueA() {
        Operation creation = new Operation(KEY, Operation.Kind.COMPARE_AND_SET, history.now(), Operation.NEVER,
                Optional.of("a"), Optional.empty(), false);
        history.write("node", creation, answer(201, "{\"prev\":null}"));
    }

    @Test
    void readsOfTheLastWriteAreAccepted() {
        read("a");
        write("b", writtenOver("a"));
        read("b");
        assertThat(history.violation()).isEmpty();
    }

    @Test
    void aStaleReadIsAViolation() {
        write("b", writtenOver("a"));
        read("a");
        assertThat(history.violation()).hasValueSatisfying(text -> assertThat(text).contains("node READ a"));
    }

    @Test
    void aReadDuringAWriteMayReturnTheOldValue() {
        Operation write = sent("b");
        read("a");
        history.write("node", write, writtenOver("a"));
        assertThat(history.violation()).isEmpty();
    }

    @Test
    void aLostWriteIsDetectedByTheNextWritesPreviousValue() {
        write("b", writtenOver("a"));
        write("c", writtenOver("a"));
        assertThat(history.violation()).isPresent();
    }

    @Test
    void aLostKeyIsAViolation() {
        history.read("node", KEY, history.now(), NOT_FOUND);
        assertThat(history.violation()).isPresent();
    }

    @Test
    void aWriteWithoutAnAnswerMayBeAppliedLateOrNever() {
        write("b", NO_ANSWER);
        read("a");
        assertThat(history.violation()).isEmpty();
        read("b");
        assertThat(history.violation()).isEmpty();
        read("a");
        assertThat(history.violation()).isPresent();
    }

    @Test
    void aWriteThatWasRefusedAndAppliedIsAViolation() {
        write("b", answer(503, "{\"outcome\":\"not-applied\"}"));
        assertThat(history.violation()).isEmpty();
        read("b");
        assertThat(history.violation()).isPresent();
    }

    @Test
    void aFailedPreconditionIsAReadOfTheCurrentValue() {
        write("b", writtenOver("a"));
        write("c", answer(412, "{\"current\":{\"exists\":true,\"value\":\"b\"}}"));
        assertThat(history.violation()).isEmpty();
        write("d", answer(412, "{\"current\":{\"exists\":true,\"value\":\"a\"}}"));
        assertThat(history.violation()).isPresent();
    }

    @Test
    void aDeletedKeyThatComesBackIsAViolation() {
        history.write("node", sent(ClientHistory.DELETED.orElseThrow()), writtenOver("a"));
        history.read("node", KEY, history.now(), NOT_FOUND);
        assertThat(history.violation()).isEmpty();
        read("a");
        assertThat(history.violation()).isPresent();
    }

    @Test
    void aDeliberateStopDoesNotCountAsAPause() {
        ClientHistory.Stop stop = new ClientHistory.Stop(history.now(), history.now());
        write("b", writtenOver("a"));
        assertThat(history.longestPause(List.of(stop))).isEqualTo(history.longestPause(List.of()).minusNanos(stop.toNanos() - stop.fromNanos()));
    }
}
