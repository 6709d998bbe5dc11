package io.canvass.kv.tools.folder;

import java.util.List;

import io.canvass.kv.tools.folder.LineDiff.Detail;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class LineDiffTest {
    @Test
    void onlyChangedLinesAreShown() {
        assertThat(diff("a", "a\nb\nc\nd\ne\n", "a\nx\nc\ne\nf\033\n", Detail.MASKED))
                .containsExactly("-2: b", "+2: x", "-4: d", "+5: f\\u001b");
        assertThat(diff("a", "a\n", "\ufeffa\r\n", Detail.MASKED)).singleElement().asString().contains("line ends");
    }

    @Test
    void aLargeChangeIsCutUnlessAllIsAskedFor() {
        String before = "a\n".repeat(100_000);
        String after = "b\n".repeat(100_000);
        assertThat(diff("a", before, after, Detail.MASKED)).hasSize(101).endsWith("... and 199900 more lines");
        assertThat(diff("a", before, after, Detail.FULL)).hasSize(200_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "db:\n  password: VALUE", "apiKey=VALUE", "DB_PASS=VALUE", "{\"a\":1,\"client_secret\":\"VALUE\"}",
        "url: postgres://app:VALUE@db/shop", "token: |\n  a\n\n  VALUE", "secrets:\n# note\n  db: VALUE",
        "tokens:\n- VALUE", "- name: DB_PASSWORD\n  value: VALUE", "password=a\\\nb\\\nVALUE", "# old password: VALUE"
    })
    void whatLooksLikeASecretIsHidden(String template) {
        String before = template.replace("VALUE", "hunter1") + "\ncolor: red";
        String after = template.replace("VALUE", "hunter2") + "\ncolor: blue";
        assertThat(diff("a.yaml", before, after, Detail.MASKED).toString())
                .contains("(hidden)", "color: blue").doesNotContain("hunter");
        assertThat(diff("a.yaml", before, after, Detail.FULL).toString()).contains("hunter1", "hunter2");
    }

    @Test
    void aFileThatLooksLikeASecretIsHiddenAsAWhole() {
        assertThat(diff("app/db/password", "a", "b", Detail.MASKED)).containsExactly("(hidden)");
        assertThat(diff("app/tls.pem", "", "-----BEGIN EC PRIVATE KEY-----\nb", Detail.MASKED))
                .containsExactly("(hidden)");
    }

    private static List<String> diff(String key, String before, String after, Detail detail) {
        return LineDiff.of(key, before.getBytes(UTF_8), after.getBytes(UTF_8), detail);
    }
}
