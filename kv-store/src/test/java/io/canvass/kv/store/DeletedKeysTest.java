package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import io.canvass.kv.store.DeletedKeys.Deletion;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Whatever is forgotten, an answer is complete. */
class DeletedKeysTest {
    private final Random random = new Random(1);

    /** Some keys differ only after a long beginning. */
    private Bytes key(int folder) {
        return Bytes.ofUtf8(folder + "/".repeat(folder % 2 * 300) + random.nextInt(100));
    }

    @Test
    void anAnswerHasEveryDeletionAfterItsRevision() {
        DeletedKeys deleted = new DeletedKeys(10_000);
        List<Deletion> all = new ArrayList<>();
        int answered = 0;
        for (int revision = 1; revision <= 2000; revision++) {
            int before = all.size();
            int folder = revision / 200;
            for (Bytes key : Stream.generate(() -> key(folder)).distinct().limit(random.nextInt(4)).toList()) {
                all.add(new Deletion(key.array(), KeyState.ABSENT, revision));
            }
            deleted.beforeWrite(revision - 1, all.subList(before, all.size()));

            int past = revision - random.nextInt(300);
            KeySpan span = KeySpan.between(key(Math.max(0, folder - random.nextInt(2))), key(Math.max(0, folder - random.nextInt(2))));
            Optional<NavigableSet<Deletion>> answer = deleted.after(past, span);
            if (answer.isPresent()) {
                answered++;
                assertThat(answer.get()).hasSizeLessThan(100);
                assertThat(DeletedKeys.within(answer.get(), span).stream().filter(one -> one.revision() > past))
                        .containsExactlyInAnyOrderElementsOf(
                                all.stream().filter(one -> one.revision() > past && span.contains(Bytes.wrap(one.key()))).toList());
            }
        }
        assertThat(answered).isBetween(200, 1800);
    }
}
