package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class KeyTreeTest {
    @Test
    void itMatchesASortedMapAndLeavesEarlierVersionsUnchanged() {
        List<String> letters = List.of("", "a", "b", "\u00e9", "\uff21", "\ud83d\ude00");
        Map<String, Integer> model = new TreeMap<>(Comparator.comparing(key -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned));
        KeyTree<Integer> tree = KeyTree.empty();
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            String key = letters.get(random.nextInt(6)) + letters.get(random.nextInt(6));
            KeyTree<Integer> before = tree;
            Map<String, Integer> expectedBefore = Map.copyOf(model);
            if (random.nextBoolean()) {
                model.put(key, i);
                tree = tree.with(key, i);
            } else {
                model.remove(key);
                tree = tree.without(key);
            }
            assertThat(List.copyOf(tree.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
            assertThat(expectedBefore).isEqualTo(before);
        }
    }

    /** An unbalanced tree would overflow the stack. */
    @Test
    void itTakesAHundredThousandKeysInOrder() {
        KeyTree<Integer> tree = KeyTree.empty();
        for (int i = 1_000_000; i < 1_100_000; i++) {
            tree = tree.with(Integer.toString(i), i);
        }
        assertThat(tree.size()).isEqualTo(100_000);
        assertThat(tree.without("1000000").get("1099999")).isEqualTo(1_099_999);
    }
}
