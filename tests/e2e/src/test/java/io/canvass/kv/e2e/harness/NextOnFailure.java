package io.canvass.kv.e2e.harness;

import java.util.List;

/** Uses one node until it fails, then the next. Serves a single client. */
public final class NextOnFailure implements Route {
    private final List<String> urls;
    private int current;

    /** @param first the index of the node to start with */
    public NextOnFailure(List<String> urls, int first) {
        this.urls = List.copyOf(urls);
        this.current = first % urls.size();
    }

    @Override
    public String next() {
        return urls.get(current);
    }

    @Override
    public void settled(String url, Http.Reply reply, long nanos) {
        if (reply.reach() != Http.Reach.ANSWERED || reply.status() >= 500) {
            current = (current + 1) % urls.size();
        }
    }
}
