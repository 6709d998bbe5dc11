package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AcknowledgedWritesTest {
    @Test
    void failedWriteClosesTheFile() throws IOException {
        Configuration tooSmall = Configuration.unix().toBuilder().setBlockSize(4).setMaxSize(4).build();
        try (FileSystem disk = Jimfs.newFileSystem(tooSmall)) {
            Path path = disk.getPath(AcknowledgedWrites.FILE);
            FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try (AcknowledgedWrites writes = new AcknowledgedWrites(path, file)) {
                writes.note(1);

                assertThat(file.isOpen()).isFalse();
            }
        }
    }
}
