package io.canvass.kv.tools;

/** Reaches into {@link Probe}, for the tests that need the whole service. */
public final class ProbeInternals {
    private ProbeInternals() {}

    public static boolean ask(String url, int timeoutMillis) {
        return Probe.ask(url, timeoutMillis);
    }
}
