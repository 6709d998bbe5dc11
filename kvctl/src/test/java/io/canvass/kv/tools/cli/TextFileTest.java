package io.canvass.kv.tools.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.canvass.kv.node.support.files.TextFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TextFileTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void marksLineBreaksAndOuterSpacesMakeNoDifference(Charset charset) throws IOException {
        for (String text : List.of("pä ss\nb", "pä ss\r\n\ufeffb\r\n", "pä ss\rb\r", "\npä ss \n b\t\n  \n\n")) {
            assertThat(TextFile.read(Files.writeString(folder.resolve("file"), "\ufeff" + text, charset)))
                    .isEqualTo("pä ss\nb");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "X-UTF-32LE-BOM", "X-UTF-32BE-BOM", "windows-1252"})
    void noEncodingIsGuessed(Charset charset) throws IOException {
        Path file = Files.writeString(folder.resolve("file"), charset.name().startsWith("w") ? "pä" : "pa", charset);
        assertThatIOException().isThrownBy(() -> TextFile.read(file))
                .extracting(TextFile::reason).isEqualTo("it is not valid text. Save it as UTF-8");
    }

    @Test
    void aMarkMayArriveInPieces() throws IOException {
        byte[] bytes = "\ufeffa".getBytes(StandardCharsets.UTF_8);
        var in = new SequenceInputStream(new ByteArrayInputStream(bytes, 0, 1), new ByteArrayInputStream(bytes, 1, 3));
        assertThat(TextFile.reader(in).readAllAsString()).isEqualTo("a");
    }

    @Test
    void aFileAboveTheLimitIsRefused() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "x".repeat(TextFile.MAX_BYTES));
        assertThat(TextFile.read(file).length()).isEqualTo(TextFile.MAX_BYTES);

        Files.writeString(file, "x".repeat(TextFile.MAX_BYTES + 1));
        assertThatThrownBy(() -> TextFile.read(file)).hasMessageContaining("more than");
    }
}
