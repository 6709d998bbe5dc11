package io.canvass.kv.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

import io.canvass.kv.store.RevisionOrder.Parts;
import io.canvass.kv.store.RevisionOrder.Row;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RevisionOrderTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # rows, revisions, largest body, memory, needs a file
            0,      1,         1,            100,    false
            1,      1,         100,          100,    false
            500,    20,        100,          50000,  false
            500,    1,         100,          4000,   true
            500,    20,        100,          4000,   true
            100,    1000000,   1000,         1000,   true
            140000, 1000,      1,            200000, true
            """)
    void rowsComeBackInTheOrderOfAStableSort(
            int rows, int revisions, int maxBody, int memoryBytes, boolean needsFile, @TempDir Path folder)
            throws Exception {
        Random random = new Random(rows);
        List<Row> added = new ArrayList<>();
        List<Row> heads = new ArrayList<>();
        List<Row> whole = new ArrayList<>();
        try (RevisionOrder order = new RevisionOrder(folder.resolve("rows"), memoryBytes)) {
            for (int i = 0; i < rows; i++) {
                byte[] body = new byte[i == 0 ? maxBody : random.nextInt(maxBody + 1)];
                random.nextBytes(body);
                added.add(new Row((long) random.nextInt(revisions) << 30, i % 2 == 0 ? i : -i, body));
                order.add(added.getLast());
            }
            order.read(Parts.HEADS, heads::add);
            order.read(Parts.ALL, whole::add);
            assertThat(order.fileBytes()).isEqualTo(Files.size(folder.resolve("rows")));
            assertThat(order.fileBytes() > 0).isEqualTo(needsFile);
        }

        added.sort(Comparator.comparingLong(Row::revision));
        assertThat(heads.stream().map(Row::size).toList()).isEqualTo(added.stream().map(Row::size).toList());
        assertThat(texts(whole)).isEqualTo(texts(added));
    }

    /** The positions are in a revision, a size, a length and a body, in later runs, and in the last byte. */
    @ParameterizedTest
    @ValueSource(ints = {7, 11, 12, 15, 5000, 65_535, 65_536, 150_000, 304_799})
    void aFlippedBitInTheFileEndsTheReadBeforeAWrongRow(int position, @TempDir Path folder) throws Exception {
        List<Row> intact = new ArrayList<>();
        List<Row> read = new ArrayList<>();
        try (RevisionOrder order = new RevisionOrder(folder.resolve("rows"), 50_000)) {
            for (int i = 0; i < 300; i++) {
                order.add(new Row(i * 7 % 300, i, new byte[1000]));
            }
            order.read(Parts.ALL, intact::add);
            byte[] bytes = Files.readAllBytes(folder.resolve("rows"));
            bytes[position] ^= 1;
            Files.write(folder.resolve("rows"), bytes);

            assertThatThrownBy(() -> order.read(Parts.ALL, read::add))
                    .isInstanceOf(IOException.class).hasMessageContaining("damaged");
        }
        assertThat(texts(read)).isEqualTo(texts(intact.subList(0, read.size())));
    }

    private static List<String> texts(List<Row> rows) {
        return rows.stream().map(row -> row.revision() + " " + row.size() + Arrays.toString(row.body())).toList();
    }
}
