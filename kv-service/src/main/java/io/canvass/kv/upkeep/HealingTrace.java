package io.canvass.kv.upkeep;

/** A test hook that is called at each step of healing, to check what a crash there would leave behind. */
@FunctionalInterface
interface HealingTrace {
    HealingTrace NONE = step -> {};

    void reached(Step step);

    enum Step {
        /** Any state from an earlier attempt has been moved away. */
        DISCARDED,
        PART_RECEIVED,
        RECEIVED,
        /** The peer's state is installed, but the Raft store does not record that yet. */
        SWITCHED,
        /** The installation marker is written, if one is needed. */
        NOTED,
        COPY_REMOVED,
        ENDED
    }
}
