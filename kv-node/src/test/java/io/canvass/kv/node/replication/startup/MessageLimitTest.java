package io.canvass.kv.node.replication.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class MessageLimitTest {
    private static final int MIB = 1 << 20;

    @TempDir
    private Path folder;

    private int start(int setMib, boolean hasLog) {
        return new MessageLimit(folder.resolve("limit")).of(setMib * MIB, hasLog) / MIB;
    }

    @Test
    void loweringTheSettingKeepsThePreviousLimit() {
        assertThat(start(64, false)).isEqualTo(64);
        assertThat(start(10, true)).isEqualTo(64);
        assertThat(start(128, true)).isEqualTo(128);
        assertThat(start(64, true)).isEqualTo(128);
    }

    @Test
    void aLogFromAnEarlierReleaseGetsAtLeastTheDefaultLimit() throws IOException {
        assertThat(start(10, true)).isEqualTo(16);
        assertThat(start(32, true)).isEqualTo(32);
        Files.writeString(folder.resolve("limit"), "?");
        assertThat(start(10, true)).isEqualTo(16);
    }

    @Test
    void anEmptyDirectoryTakesTheSetting() {
        assertThat(start(10, false)).isEqualTo(10);
        assertThat(start(10, true)).isEqualTo(10);
    }
}
