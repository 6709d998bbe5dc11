package io.canvass.kv.node.service;

import java.util.Optional;

/** A node that serves until a test stalls it. */
public final class FakeOutages implements Outages {
    private volatile Optional<String> reason = Optional.empty();

    public void stall() {
        reason = Optional.of("The node cannot write to its log");
    }

    public void recover() {
        reason = Optional.empty();
    }

    @Override
    public Optional<String> whyClientsAreRefused() {
        return Optional.empty();
    }

    @Override
    public Optional<String> cannotServe() {
        return reason;
    }

    @Override
    public boolean hasCaughtUp() {
        return true;
    }
}
