package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiFunction;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.core.Bytes;

/** Finds the folders below a prefix that take the most disk space, and counts their keys. Not thread-safe. */
public final class Usage {
    public static final int MAX_DEPTH = 10;
    /** About half of the heap that the search and its result can take. */
    public static final long RESULT_BYTES = 2 << 20;

    private static final Comparator<Folder> LARGEST_FIRST = Comparator.comparingLong((Folder folder) -> -folder.bytes())
            .thenComparingLong(folder -> -folder.keys())
            .thenComparing(folder -> folder.name().array(), Arrays::compareUnsigned);

    private final PinnedView view;
    private final Query query;
    private final RequiredPermission need;
    private final DiskBytes sizes;

    /**
     * @param separator not empty
     * @param depth the levels of folders below the prefix, from 1 to {@link #MAX_DEPTH}
     * @param limit the most folders in the result; positive
     */
    public record Query(Bytes prefix, Bytes separator, int depth, int limit) {}

    /**
     * Both numbers include the folders below this one.
     *
     * @param keys exact
     * @param bytes an estimate of this node's disk space, history included
     */
    public record Folder(Bytes name, long keys, long bytes) {}

    /**
     * @param folders largest first
     * @param more whether the query's limit left smaller folders out
     * @param partial whether the search reached a limit of its own, and so may have missed folders
     */
    public record Report(long revision, Folder prefix, List<Folder> folders, boolean more, boolean partial) {}

    /** Its keys are not counted yet. */
    private record Found(Folder folder, int depth) {}

    /** Needs the right to read the whole prefix. */
    public Usage(PinnedView view, Query query) {
        this.view = view;
        this.query = query;
        KeySpan span = KeySpan.prefix(query.prefix());
        need = RequiredPermission.on(Right.READ, span);
        view.guard().require(need);
        sizes = new DiskBytes(span);
    }

    /** Call it once. */
    public Report report() {
        inSlices(sizes::readUnflushed);
        inSlices(sizes.feed::slice);
        long allBytes = slice((database, state) -> sizes.ofFolder(database, state, query.prefix()));
        Folder all = new Folder(query.prefix(), 0, allBytes);
        FolderSearch.Budget budget = new FolderSearch.Budget(allBytes);
        Queue<Found> largest = new PriorityQueue<>(Comparator.comparing(Found::folder, LARGEST_FIRST));
        largest.addAll(below(new Found(all, 0), budget));
        List<Folder> folders = new ArrayList<>();
        // No folder is larger than the one above it, so only those in the result are searched.
        while (!largest.isEmpty() && folders.size() < query.limit()) {
            Found found = largest.remove();
            folders.add(counted(found.folder()));
            if (found.depth() < query.depth()) {
                largest.addAll(below(found, budget));
            }
        }
        folders.sort(LARGEST_FIRST);
        return new Report(view.revision(), counted(all), folders, !largest.isEmpty(), budget.isExceeded());
    }

    private List<Found> below(Found parent, FolderSearch.Budget budget) {
        FolderSearch search = new FolderSearch(parent.folder().name(), query.separator(), sizes, budget);
        inSlices(search::slice);
        return search.folders().entrySet().stream()
                .map(found -> new Folder(found.getKey(), 0, Math.min(found.getValue(), parent.folder().bytes())))
                .map(folder -> new Found(folder, parent.depth() + 1))
                .toList();
    }

    private Folder counted(Folder folder) {
        long keys = new KeyCount(view, KeySpan.prefix(folder.name()), OptionalLong.empty()).get();
        return new Folder(folder.name(), keys, folder.bytes());
    }

    private void inSlices(BiFunction<Database, ReadView, Boolean> hasMore) {
        while (slice(hasMore)) {
            // Each slice keeps its own position.
        }
    }

    private <T> T slice(BiFunction<Database, ReadView, T> read) {
        view.guard().giveWay();
        return view.guard().scan(() -> view.read(need, read));
    }
}
