package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class BeanUpdateTest {
    static class Pool {
        private int max;

        int getMax() {
            return max;
        }

        void setMax(int max) {
            this.max = max;
        }
    }

    /** Its fields are not final, as in many properties classes. */
    static class Shop {
        private Pool pool = new Pool();
        private List<String> tags = new ArrayList<>();

        Shop(int max, String tag) {
            pool.setMax(max);
            tags.add(tag);
        }

        Pool getPool() {
            return pool;
        }

        List<String> getTags() {
            return tags;
        }
    }

    @Test
    void anObjectWithOnlyAGetterIsUpdatedInPlace() {
        Shop shop = new Shop(1, "old");
        Pool pool = shop.getPool();
        List<String> tags = shop.getTags();
        BeanUpdate.copyChanges(new Shop(1, "old"), new Shop(2, "new"), shop, List.of());
        assertThat(pool.getMax()).isEqualTo(2);
        assertThat(tags).containsExactly("new");
    }
}
