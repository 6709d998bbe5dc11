package io.canvass.kv.store;

import io.canvass.kv.store.model.Comparisons;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Compare;

/** Evaluates a comparison over any number of keys in a {@link PinnedView}. */
public final class RangeComparisons {
    private final Compare compare;
    private final SlicedWalk walk;
    private boolean holds = true;

    private RangeComparisons(PinnedView view, Compare compare) {
        this.compare = compare;
        KeySpan span = Comparisons.span(compare);
        walk = new SlicedWalk(view, span, view.revision(), RangeQuery.Order.ASCENDING, RequiredPermission.on(Right.READ, span));
    }

    public static boolean holds(PinnedView view, Compare compare) {
        return new RangeComparisons(view, compare).evaluate();
    }

    private boolean evaluate() {
        while (holds && !walk.isDone()) {
            walk.scan(() -> {
                holds = Comparisons.holds(compare, compare.hasValue() ? walk.entry() : walk.withoutValue());
                return holds;
            });
        }
        return walk.visited() == 0 ? Comparisons.holdsIfMissing(compare) : holds;
    }
}
