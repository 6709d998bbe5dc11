package io.canvass.kv.wholeservice.kvctl;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.node.support.files.OpenFile;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

@EnabledOnOs(OS.LINUX)
class DamagedImportTest extends SecuredNode {
    private static final byte[] LINES = IntStream.range(10, 30)
            .mapToObj(key -> "{\"key\":\"" + key + "\",\"value\":\"" + "v".repeat(10_000) + "\"}\n")
            .collect(Collectors.joining()).getBytes(UTF_8);

    @ParameterizedTest
    @ValueSource(ints = {100, 105_000, 195_000})
    void aFlippedBitInTheCopyOfAPipeIsFoundBeforeTheFirstWrite(int position) {
        InputStream end = new InputStream() {
            @Override
            public int read() throws IOException {
                OpenFile.flipBit("kvctl-import", position);
                return -1;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return read();
            }
        };
        InputStream original = System.in;
        System.setIn(new SequenceInputStream(new ByteArrayInputStream(LINES), end));
        try {
            exits(ExitStatus.REFUSED, "import", "-", "--prefix", "damaged/");
        } finally {
            System.setIn(original);
        }
        assertThat(err).contains("damaged after it was written", "Nothing was written");
        assertThat(run("list", "damaged/", "--count")).isEqualTo("0\n");
    }
}
