package io.canvass.raft.storage;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class DirectoriesTest {
    /** A missing directory stands for any directory on Windows: it cannot be opened. */
    @Test
    void onlyWindowsSkipsTheSync(@TempDir Path folder) {
        Path missing = folder.resolve("missing");
        assertThatCode(() -> Directories.sync(missing, "Windows 11")).doesNotThrowAnyException();
        assertThatThrownBy(() -> Directories.sync(missing, "Linux")).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> Directories.sync(missing, "Mac OS X")).isInstanceOf(NoSuchFileException.class);
    }
}
