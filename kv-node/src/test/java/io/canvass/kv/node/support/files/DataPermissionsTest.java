package io.canvass.kv.node.support.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class DataPermissionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            an earlier release    | MEMBERSHIP | 755  | 755  | 700  | 700
            fsGroup               | lost+found | 2775 | 2775 | 2770 | 2770
            an arbitrary user     | MEMBERSHIP | 775  | 755  | 770  | 700
            an operator's choice  | MEMBERSHIP | 750  | 750  | 750  | 750
            a shared directory    | notes.txt  | 755  | 755  | 755  | 700
            a temporary directory | MEMBERSHIP | 1777 | 755  | 1777 | 700
            """)
    void othersLoseTheirAccess(String setup, String file, String top, String part, String newTop, String newPart, @TempDir Path data)
            throws IOException {
        Files.createFile(data.resolve(file));
        List<Path> parts = Stream.of("raft", "state", "snapshots", "state.damaged-20260101", "before-restore-1").map(data::resolve).toList();
        for (Path each : parts) {
            Files.setAttribute(Files.createDirectory(each), "unix:mode", Integer.parseInt(part, 8));
        }
        Files.setAttribute(data, "unix:mode", Integer.parseInt(top, 8));

        assertThat(DataPermissions.restrict(data)).isTrue();

        assertThat(mode(data)).as(setup).isEqualTo(newTop);
        assertThat(parts).map(DataPermissionsTest::mode).containsOnly(newPart);
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }
}
