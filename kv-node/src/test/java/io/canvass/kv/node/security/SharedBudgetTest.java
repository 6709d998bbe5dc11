package io.canvass.kv.node.security;

import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class SharedBudgetTest {
    private static Caller team(String name) {
        return new Caller.Known(name, 1, Optional.empty(), "token:" + name, false, Optional.empty());
    }

    private static int takeAll(SharedBudget budget, String team) {
        int taken = 0;
        while (budget.tryTake(team(team), 1)) {
            taken++;
        }
        return taken;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 9, 10, 11, 200, 5000, 100_000})
    void aSolePrincipalGetsExactlyTheLimit(int limit) {
        SharedBudget budget = new SharedBudget(limit);

        assertThat(budget.tryTake(team("only"), limit + 1)).isFalse();
        assertThat(takeAll(budget, "only")).isEqualTo(limit);
        assertThat(budget.tryTake(team("only"), 0)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1000, 5000, 100_000})
    void eachFurtherLeakLeavesAPartOfTheReserve(int limit) {
        SharedBudget budget = new SharedBudget(limit);
        takeAll(budget, "first");

        assertThat(takeAll(budget, "second")).isEqualTo(limit * 8 / 100);
        assertThat(takeAll(budget, "third")).isEqualTo(limit * 16 / 1000);
        assertThat(takeAll(budget, "fourth")).isPositive();
    }

    @Test
    void allPrincipalsTogetherStayWithinTheReserve() {
        SharedBudget budget = new SharedBudget(1000);
        for (int i = 0; i < 50; i++) {
            takeAll(budget, "team" + i);
        }

        assertThat(budget.used()).isEqualTo(1100);
    }

    @Test
    void aFleetKeepsItsPlacesWhileItRestartsBesideALeak() {
        SharedBudget budget = new SharedBudget(5000);
        assertThat(budget.tryTake(team("fleet"), 1500)).isTrue();
        for (int i = 0; i < 1500; i++) {
            takeAll(budget, "leak");
            budget.release(team("fleet"), 1);
            takeAll(budget, "leak");
            assertThat(budget.tryTake(team("fleet"), 1)).as("instance %d", i).isTrue();
        }
    }

    @Test
    void aPrincipalIsListedOnlyWhileItHoldsPlaces() {
        SharedBudget budget = new SharedBudget(10);
        budget.tryTake(team("a"), 3);
        budget.tryTake(team("b"), 2);
        budget.release(team("a"), 1);
        budget.release(team("b"), 2);

        assertThat(budget.holders()).containsExactly(new SharedBudget.Holder("token:a", "token:a", 2));
        assertThat(budget.used()).isEqualTo(2);
    }
}
