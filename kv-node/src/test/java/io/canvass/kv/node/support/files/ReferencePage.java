package io.canvass.kv.node.support.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;

/** A page of the manual that is generated from the code. */
public final class ReferencePage {
    private static final String WRITE = "canvass.reference.write";
    private static final String NOTICE = "<!-- Generated from the code. To update this page, see docs/design/testing.md. -->\n\n";

    private ReferencePage() {}

    /** Fails if the page is stale. With {@code -Dcanvass.reference.write=true}, updates it instead. */
    public static void check(String name, CharSequence generated) throws IOException {
        Path page = Path.of("..", "docs", "reference", name);
        if (Boolean.getBoolean(WRITE)) {
            Files.writeString(page, NOTICE + generated);
        }
        assertThat(Files.readAllLines(page))
                .as("docs/reference/%s is stale; run this test with -D%s=true", name, WRITE)
                .containsExactlyElementsOf((NOTICE + generated).lines().toList());
    }

    /** One line of a Markdown table. */
    public static String row(String... cells) {
        StringBuilder row = new StringBuilder("|");
        for (String cell : cells) {
            row.append(' ').append(cell.replace("|", "\\|")).append(" |");
        }
        return row.append('\n').toString();
    }

    /** Plain text on one line, escaped so that Markdown shows it unchanged. */
    public static String text(String plain) {
        return plain.strip().replaceAll("\\s+", " ").replaceAll("[\\\\*<]", "\\\\$0");
    }
}
