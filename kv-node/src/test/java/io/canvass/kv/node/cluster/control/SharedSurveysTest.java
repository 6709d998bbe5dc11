package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.node.cluster.reports.Survey;
import io.canvass.kv.node.cluster.reports.Surveys;
import io.canvass.kv.node.replication.LoopbackPeers;
import io.canvass.proto.kv.v1.AlarmsGrpc;
import io.canvass.proto.kv.v1.AlarmsRequest;
import io.canvass.proto.kv.v1.AlarmsResponse;
import io.canvass.raft.runtime.Host;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** kv-1 asks kv-2 over real sockets. */
@Timeout(60)
class SharedSurveysTest {
    private static final Duration NEVER = Duration.ofHours(1);

    private final LoopbackPeers peers = new LoopbackPeers();
    private final AtomicInteger requests = new AtomicInteger();

    @AfterEach
    void close() {
        peers.close();
    }

    /** Answers this many requests, and then hangs. */
    private void serve(int answered) {
        peers.serve("kv-2", new AlarmsGrpc.AlarmsImplBase() {
            @Override
            public void tell(AlarmsRequest request, StreamObserver<AlarmsResponse> responses) {
                int number = requests.incrementAndGet();
                if (number <= answered) {
                    responses.onNext(AlarmsResponse.newBuilder().setNotReady("answer " + number).build());
                    responses.onCompleted();
                }
            }
        });
    }

    private Surveys surveys(Duration reuse, Duration timeout) {
        return new SharedSurveys(Host.SYSTEM, new FakeLeader(Situations.led()), peers, _ -> AlarmsResponse.getDefaultInstance(), Map.of(),
                new SharedSurveys.Times(reuse, Duration.ZERO, NEVER, timeout));
    }

    private static Survey.Answer ofSecond(Surveys surveys) throws InterruptedException {
        return surveys.ask(Surveys.Topic.STATUS).members().get(2).answer();
    }

    @Test
    void callersShareAnAnswer() throws InterruptedException {
        serve(100);
        Surveys surveys = surveys(NEVER, Duration.ofSeconds(40));

        for (int i = 0; i < 10; i++) {
            assertThat(ofSecond(surveys).response().getNotReady()).isEqualTo("answer 1");
        }
        assertThat(requests).hasValue(1);
    }

    @Test
    void aHangingMemberDelaysNoPollAndGetsOnlyOneRequest() throws InterruptedException {
        serve(1);
        Surveys surveys = surveys(Duration.ZERO, Duration.ofSeconds(40));

        for (int i = 0; i < 10; i++) {
            assertThat(ofSecond(surveys).response().getNotReady()).isEqualTo("answer 1");
        }
        await().atMost(Duration.ofSeconds(30)).until(() -> requests.get() == 2);
    }

    @Test
    void aMemberThatNeverAnswersIsUnreachable() throws InterruptedException {
        serve(0);

        assertThat(ofSecond(surveys(Duration.ZERO, Duration.ofMillis(50))).failure()).isEqualTo("it did not answer in time");
    }
}
