package io.canvass.kv.tools.keys.undo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.node.support.files.OpenFile;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@EnabledOnOs(OS.LINUX)
class PlanFileTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 9, 500, 100_000, 250_000})
    void aFlippedBitIsFoundBeforeTheFirstChange(int position, @TempDir Path folder) throws IOException {
        List<Change> changes = new ArrayList<>();
        try (PlanFile plan = new PlanFile(folder)) {
            for (int i = 0; i < 400; i++) {
                plan.add(new Change(Change.Action.UPDATE, Bytes.wrap(new byte[8]), Bytes.wrap(new byte[1000]), i));
            }
            OpenFile.flipBit(folder.getFileName() + "/kvctl-undo", position);

            assertThatThrownBy(() -> plan.forEach(changes::add))
                    .isInstanceOf(IOException.class).hasMessageContainingAll(folder.toString(), "damaged");
        }
        assertThat(changes).isEmpty();
    }
}
