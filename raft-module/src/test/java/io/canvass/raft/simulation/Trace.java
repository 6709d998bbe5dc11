package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A readable log of a run. It is off by default; a failing run is repeated with it on. */
final class Trace {
    private final boolean on;
    private final EventQueue agenda;
    private final List<String> lines = new ArrayList<>();

    Trace(boolean on, EventQueue agenda) {
        this.on = on;
        this.agenda = agenda;
    }

    boolean isOn() {
        return on;
    }

    void add(String who, String what) {
        double timeouts = (double) agenda.now() / RunOptions.TIMEOUT_NANOS;
        lines.add(String.format(Locale.ROOT, "%7d %9.5fT %-3s %s", agenda.events(), timeouts, who, what));
    }

    List<String> lines() {
        return lines;
    }

    List<String> last(int count) {
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }
}
