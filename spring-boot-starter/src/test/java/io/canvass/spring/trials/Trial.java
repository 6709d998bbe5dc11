package io.canvass.spring.trials;

import java.util.Random;

/** The random test of one promise. {@link RandomTrialsIT} runs it while nodes are killed and paused. */
// Closing may wait for child processes.
@SuppressWarnings("try")
interface Trial extends AutoCloseable {
    /** Does one random thing. Called in a loop on one thread, so it sets its own pace. */
    void step(Random random) throws Exception;

    /**
     * Called once, when all nodes work again. Fails if the promise was broken, or if too little happened to tell.
     *
     * @return counts of what happened
     */
    String check() throws Exception;
}
