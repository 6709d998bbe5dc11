package io.canvass.spring.lock;

import io.canvass.client.CanvassException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Releases locks. A failure is only logged: the protected work is done, and the lock expires. */
final class Releases {
    private static final Log LOG = LogFactory.getLog(Releases.class);

    private Releases() {}

    static void release(String name, Runnable release) {
        try {
            release.run();
        } catch (CanvassException e) {
            LOG.warn("Could not release the lock \"" + name + "\". It will expire by itself. " + e.getMessage());
        }
    }
}
