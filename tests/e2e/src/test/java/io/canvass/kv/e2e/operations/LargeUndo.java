package io.canvass.kv.e2e.operations;

import org.junit.jupiter.api.Tag;

@Tag("long")
@Tag("alone")
class LargeUndo extends UndoIT {
    @Override
    int nodes() {
        return 3;
    }

    @Override
    int keys() {
        return 100_000;
    }
}
