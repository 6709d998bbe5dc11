package io.canvass.kv.node.cluster.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class MembershipNotesTest {
    @TempDir
    private Path folder;

    @Test
    void theNextDirectoryKeepsItsIdOverRestartsUntilItIsFormatted() throws IOException {
        UUID next = notes().nextDirectoryId();
        assertThat(notes().nextDirectoryId()).isEqualTo(next);
        notes().formatted();
        assertThat(notes().nextDirectoryId()).as("after the disk was lost").isNotEqualTo(next);
    }

    @Test
    void notesOfAnEarlierDirectoryAreDeletedWithIt() throws IOException {
        notes().nextDirectoryId();
        notes().formed(17);
        notes().formatted();
        notes().refusedBesideMember();
        notes().outside("This node is outside");
        assertThat(notes().formedAtMillis()).hasValue(17L);
        assertThat(notes().wasRefusedBesideMember()).isTrue();
        assertThat(notes().outside()).hasValue("This node is outside");
        notes().nextDirectoryId();
        assertThat(notes().formedAtMillis()).isEmpty();
        assertThat(notes().wasRefusedBesideMember()).isFalse();
        assertThat(notes().outside()).isEmpty();
    }

    @Test
    void unreadableNotesAreTreatedAsAbsent() throws IOException {
        Files.writeString(folder.resolve("MEMBERSHIP"), "next-directory-id=nonsense\nformed-at-millis=yesterday\n\n=\n");
        assertThat(notes().formedAtMillis()).isEmpty();
        assertThat(notes().nextDirectoryId()).isEqualTo(notes().nextDirectoryId());
    }

    private MembershipNotes notes() {
        return FakeMembers.notes(folder.resolve("MEMBERSHIP"));
    }
}
