package io.canvass.benchmarks.load;

import java.util.List;
import java.util.Optional;

import static io.canvass.benchmarks.load.LoadOptions.PAGE_KEYS;
import static io.canvass.benchmarks.load.RequestTemplate.KEY_PREFIX;

/**
 * Lists all keys page by page at one revision, as kube-apiserver does. Each page comes with the count of the remaining keys.
 * A list begins with a write and reads the revision before it, because in a live cluster a list's revision is soon in the past.
 */
final class PagedList implements Callers.Caller {
    private final LoadOptions options;
    private int next;
    /** Zero until the list's write is done. */
    private long revision;

    PagedList(LoadOptions options, int caller) {
        this.options = options;
        // Early pages have more keys to count, so a short run must not read only those.
        next = (int) ((long) caller * (options.keys() / PAGE_KEYS) / ((long) options.connections() * options.streams())) * PAGE_KEYS;
    }

    @Override
    public String path() {
        return counts() ? EtcdApi.RANGE : EtcdApi.PUT;
    }

    @Override
    public boolean counts() {
        return revision > 0;
    }

    @Override
    public byte[] request() {
        return counts()
                ? EtcdApi.range(KEY_PREFIX, next, options.keys()).number(3, PAGE_KEYS).number(4, revision).build()
                : EtcdApi.put(EtcdApi.key(KEY_PREFIX, options.keys() - 1), options.payloadBytes());
    }

    @Override
    public Optional<String> check(Message response) {
        if (!counts()) {
            revision = EtcdApi.revision(response) - 1;
            return Callers.Caller.unless(revision > 0, "revision missing");
        }
        Optional<String> error = checkPage(response);
        next += PAGE_KEYS;
        if (next >= options.keys()) {
            next = 0;
            revision = 0;
        }
        return error;
    }

    private Optional<String> checkPage(Message response) {
        int remaining = options.keys() - next;
        List<Message> page = response.all(2);
        boolean more = response.number(3) != 0;
        if (page.size() != Math.min(PAGE_KEYS, remaining) || more != (remaining > PAGE_KEYS) || response.number(4) != remaining) {
            return Optional.of("wrong page size or count");
        }
        for (int i = 0; i < page.size(); i++) {
            if (!EtcdApi.holds(page.get(i), EtcdApi.key(KEY_PREFIX, next + i), options.payloadBytes()) || EtcdApi.modRevision(page.get(i)) > revision) {
                return Optional.of("wrong key, value or revision in a page");
            }
        }
        return Optional.empty();
    }
}
