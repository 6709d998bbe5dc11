package io.canvass.kv.node.cluster.reports;

/** Asks all members for a report. It needs no leader, and waits for about a second at most. Thread-safe. */
public interface Surveys {
    /** Which report to ask for. */
    enum Topic {
        STATUS,
        ELECTIONS
    }

    Survey ask(Topic topic) throws InterruptedException;
}
