package io.canvass.spring.lock;

import java.util.Map;

import io.canvass.client.CanvassLock;
import org.springframework.integration.support.locks.DistributedLock;

/** A class of its own, because Spring Integration 6 has no {@link DistributedLock}. */
final class DistributedFencedLock extends FencedLock implements DistributedLock {
    private DistributedFencedLock(String name, CanvassLock lock, Map<Owner, Hold> holds) {
        super(name, lock, holds);
    }

    /** Returns the superclass, so that verifying the caller does not load this class. */
    static FencedLock of(String name, CanvassLock lock, Map<Owner, Hold> holds) {
        return new DistributedFencedLock(name, lock, holds);
    }
}
