package io.canvass.client;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class JsonTest {
    @Test
    void valuesSurviveARoundTrip() {
        Map<String, Object> object = Map.of(
                "text", "a \"quoted\" \\ line\n\u0001 \u00e4 \ud83d\ude00",
                "list", List.of(1L, -9223372036854775808L, true, List.of(), Map.of()));
        assertThat(Json.read(Json.write(object))).isEqualTo(object);
    }

    @Test
    void allFormsOfValuesAreRead() {
        assertThat(Json.read(" [ 1.5e3 , null,false , \"\\u00e4\\/\\t\" ] "))
                .isEqualTo(Arrays.asList(1500.0, null, false, "\u00e4/\t"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[1", "[1,]", "{\"a\"}", "{\"a\":1", "\"a", "nul", "1 2", "{a:1}", "\"\\u12", "\"\\x\"", "-", "<html>"})
    void invalidJsonIsRejected(String text) {
        assertThatThrownBy(() -> Json.read(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void deepNestingIsRejectedAndDoesNotOverflowTheStack() {
        assertThatThrownBy(() -> Json.read("[".repeat(1_000_000))).isInstanceOf(IllegalArgumentException.class);
    }
}
