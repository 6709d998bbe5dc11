package io.canvass.kv.tools.cli;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("full")
class ConnectionTest {
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path home;

    private Contexts contexts;

    @BeforeEach
    void saveTwo() {
        environment.put("HOME", home.toString());
        contexts = Contexts.of(environment);
        contexts.save("prod", new Context(List.of("https://a", "https://b"), "/ca", "", "", "/prod"));
        contexts.save("test", new Context(List.of("https://t"), "", "", "", "/test"));
        contexts.use("prod");
    }

    private String with(Map<String, String> options) {
        Connection connection = new Connection(options, environment);
        return (connection.get("url") + " " + connection.get("token-file")).strip();
    }

    @Test
    void theCurrentContextsCredentialsGoOnlyToItsNodes() {
        assertThat(with(Map.of())).isEqualTo("https://a,https://b /prod");
        assertThat(with(Map.of("url", "https://b/"))).isEqualTo("https://b/ /prod");
        assertThat(with(Map.of("url", "http://b"))).isEqualTo("http://b");
        environment.put("KVCTL_URL", "https://a,https://other");
        assertThat(with(Map.of())).isEqualTo("https://a,https://other");
    }

    @Test
    void optionsComeFirstThenTheNamedContextThenTheEnvironment() {
        environment.put("KVCTL_CONTEXT", "test");
        assertThat(with(Map.of())).isEqualTo("https://t /test");
        environment.putAll(Map.of("KVCTL_URL", "https://t", "KVCTL_TOKEN_FILE", "/variable"));
        assertThat(with(Map.of())).isEqualTo("https://t /variable");
        assertThat(with(Map.of("context", "prod"))).isEqualTo("https://a,https://b /prod");
        assertThat(with(Map.of("context", "prod", "url", "https://c", "token-file", ""))).isEqualTo("https://c");
    }

    @Test
    void anotherIdentityReplacesTheContextsToken() {
        assertThat(with(Map.of("cert", "c", "key", "k"))).doesNotContain("/prod");
        environment.put("KVCTL_TOKEN", "secret");
        assertThat(with(Map.of())).doesNotContain("/prod");
    }

    @Test
    void aMissingContextNeverSelectsAnotherCluster() throws IOException {
        assertThatThrownBy(() -> with(Map.of("context", ""))).hasMessageContaining("no context");
        Files.delete(home.resolve(".config/kvctl/contexts/prod.yaml"));
        assertThatThrownBy(() -> with(Map.of())).hasMessageContaining("no context 'prod'");
        assertThat(with(Map.of("url", "https://a"))).isEqualTo("https://a");
    }

    @Test
    void aDeletedContextIsNoLongerCurrent() {
        contexts.delete("prod");
        assertThat(contexts.names()).containsExactly("test");
        assertThat(with(Map.of())).isEqualTo(Connection.DEFAULT_URL);
    }

    @Test
    void namesAndFilesStayText() {
        Context odd = new Context(List.of("https://[::1]:1"), "/a: #b\n\"c", "", "", "/no ");
        contexts.save("n".repeat(64), odd);
        assertThat(contexts.read("n".repeat(64))).isEqualTo(odd);
        assertThatThrownBy(() -> contexts.save("n".repeat(65), odd)).isInstanceOf(ToolException.class);
        assertThatThrownBy(() -> contexts.save("../x", odd)).isInstanceOf(ToolException.class);
    }

    @Test
    void aFoldersContextIsReadAsWindowsWritesIt() throws IOException {
        Charset charset = StandardCharsets.UTF_16LE;
        Files.writeString(home.resolve(Context.FILE), "\ufeffurl: https://x, https://y\r\nca:\r\ntoken-file: 010\r\n", charset);
        contexts.use(home.toString());
        assertThat(with(Map.of())).isEqualTo("https://x,https://y " + home.toRealPath().resolve("010"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "secret", "ca: x", "url: a\nurl: b", "url: a\ntoken: secret", "url: a\nca: [x]", "url: \"secret"})
    void anInvalidContextDoesNotBecomeCurrent(String text) throws IOException {
        Path file = Files.writeString(home.resolve("invalid"), text);
        assertThatThrownBy(() -> contexts.use(file.toString())).hasMessageContaining(file + " cannot be used").hasMessageNotContaining("secret");
        assertThat(contexts.current()).contains("prod");
    }
}
