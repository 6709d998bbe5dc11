package io.canvass.kv.e2e.load;

import java.util.List;

import io.canvass.kv.e2e.harness.Client;
import io.canvass.kv.e2e.harness.Keys;

/**
 * A write pattern and the check of its guarantees. Steps run on one thread, and the check runs after that thread ends.
 */
public interface Writer {
    /** Performs one write, and returns whether it was acknowledged. */
    boolean step(Client client);

    /** Describes each violated guarantee. */
    List<String> violations(Keys keys);
}
