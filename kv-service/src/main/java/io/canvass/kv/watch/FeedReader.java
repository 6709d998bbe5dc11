package io.canvass.kv.watch;

import java.util.List;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;

/**
 * Reads the change feed in pages of whole revisions. A revision is split only if it exceeds the event limits.
 * Thread-safe.
 *
 * @param pageChanges approximate number of changes per page
 * @param pageBytes approximate size of a page
 */
record FeedReader(Source source, int pageChanges, long pageBytes) {
    /** Maximum size of one event. A larger revision is split. */
    static final long EVENT_BYTES = 4L << 20;
    /** Maximum number of changes in one event. */
    static final int EVENT_CHANGES = 10_000;

    /** {@link KvQueries#changes}, or one of its variants. */
    interface Source {
        FeedPage changes(FeedPosition from, int maxChanges, long maxBytes, Previous previous);
    }

    /** Like {@link KvQueries#changes}, but an incomplete revision is always alone on its page. */
    FeedPage read(FeedPosition from, Previous previous) {
        FeedPage page = source.changes(from, pageChanges, pageBytes, previous);
        List<RevisionChanges> revisions = page.revisions();
        if (revisions.isEmpty() || revisions.getLast().complete()) {
            return page;
        }
        if (revisions.size() > 1) {
            long cut = revisions.getLast().revision();
            return new FeedPage(revisions.subList(0, revisions.size() - 1), FeedPosition.at(cut), cut - 1);
        }
        return first(source.changes(from, EVENT_CHANGES, EVENT_BYTES, previous));
    }

    private static FeedPage first(FeedPage page) {
        RevisionChanges first = page.revisions().getFirst();
        return first.complete()
                ? new FeedPage(List.of(first), FeedPosition.at(first.revision() + 1), first.revision())
                : page;
    }
}
