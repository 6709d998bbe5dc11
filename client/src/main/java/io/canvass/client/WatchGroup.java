package io.canvass.client;

import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * The watches that share a stream. One request names all of them with their positions, so it needs no session on a
 * node. The stream is replaced when a watch joins, or when events arrive for one that has left.
 *
 * <p>A stream runs until the next one has caught up. If a node refuses that one, or it has much to load, the new
 * watches move to a group of their own, so they never harm a running watch. Each stream has a thread, which opens it and
 * then reads it. The monitor of the client's groups guards the groups and the feeds of their watches.
 */
final class WatchGroup {
    /**
     * A longer request costs the node more, and a proxy may refuse it. This also keeps a request within the node's
     * limit of watches.
     */
    private static final int MAX_REQUEST_CHARS = 3000;
    /** Characters reserved in the request for a watch's revision, and for the escaping of its target. */
    private static final int SPARE_CHARS = 40;
    /** The pause after a failed replacement, unless a new watch needs one. */
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Calls calls;
    private final WatchGroups groups;
    /** Used by the thread that is opening a stream, or else by the thread that reads the current one. */
    private final WatchRoutes routes;
    private final CountDownLatch ended = new CountDownLatch(1);
    /** The watches, each with the number of characters that it takes in the request. */
    private final Map<Watch, Integer> members = new LinkedHashMap<>();
    private boolean reserved;
    private @Nullable Subscription current;
    private @Nullable Subscription next;
    private boolean opening;
    /** Whether the current stream lacks a member, has events that nobody wants, or is on the wrong node. */
    private boolean outdated;
    private long keepUntilNanos = System.nanoTime();

    WatchGroup(Calls calls, List<Watch> watches) {
        this.calls = calls;
        this.groups = calls.watches();
        this.routes = new WatchRoutes(calls);
        watches.forEach(watch -> members.put(watch, size(watch)));
    }

    private static int size(Watch watch) {
        return watch.feed().request().target().length() + SPARE_CHARS;
    }

    boolean tryAdd(Watch watch) {
        int size = size(watch);
        if (reserved || size + members.values().stream().mapToInt(Integer::intValue).sum() > MAX_REQUEST_CHARS) {
            return false;
        }
        members.put(watch, size);
        outdated = true;
        openIfDue();
        return true;
    }

    boolean has(Watch watch) {
        return members.containsKey(watch);
    }

    /** Returns whether the group has ended. */
    boolean remove(Watch watch) {
        members.remove(watch);
        outdated |= watch.feed().isOptional() && current != null && current.served().contains(watch);
        stopServing(watch);
        if (members.isEmpty()) {
            ended.countDown();
            routes.endOutage();
            Optional.ofNullable(next).ifPresent(Subscription::close);
        }
        openIfDue();
        return members.isEmpty();
    }

    private void stopServing(Watch watch) {
        if (next != null) {
            next.served().remove(watch);
        }
        if (current != null && current.served().remove(watch) && current.served().isEmpty()) {
            leave();
        }
    }

    /** If this is the only member, no other may join from now on. */
    boolean reserveFor(Watch watch) {
        reserved |= members.size() == 1 && has(watch);
        return reserved;
    }

    String lastFailure() {
        return routes.lastFailure();
    }

    /** Ends a stream that has not failed. */
    private void leave() {
        closeCurrent();
        if (!opening) {
            routes.startAgain();
        }
    }

    private void closeCurrent() {
        Optional.ofNullable(current).ifPresent(Subscription::close);
        current = null;
    }

    void openIfDue() {
        if (!opening && !members.isEmpty() && (current == null || (outdated && current.isSettled()))) {
            if (current != null) {
                routes.startAgain();
            }
            Calls.daemon("canvass-watch", this::run).start();
            opening = true;
        }
    }

    private void run() {
        try {
            Optional<Subscription> opened = openOnAnyNode();
            if (opened.isPresent()) {
                follow(opened.get());
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            synchronized (groups) {
                List.copyOf(members.keySet()).forEach(watch -> watch.end(e));
            }
        }
    }

    /** Empty if no new stream is needed any more. */
    private Optional<Subscription> openOnAnyNode() throws InterruptedException {
        while (!ended.await(routes.pauseMillis(), TimeUnit.MILLISECONDS)) {
            Subscription attempt;
            synchronized (groups) {
                if (members.isEmpty() || (current != null && !outdated)) {
                    opening = false;
                    return Optional.empty();
                }
                attempt = new Subscription(calls, routes.next(), members.keySet(), current);
                next = attempt;
            }
            if (open(attempt)) {
                return Optional.of(attempt);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the attempt is now the current stream. */
    private boolean open(Subscription attempt) throws InterruptedException {
        Runnable otherwise = this::keepCurrent;
        try {
            if (attempt.open(routes)) {
                return takeOver(attempt);
            }
        } catch (IOException e) {
            otherwise = () -> notOpened(attempt.route, e);
        } catch (CanvassException e) {
            otherwise = attempt.isReplacement() ? otherwise : () -> refusedAll(attempt, e);
        }
        attempt.close();
        synchronized (groups) {
            next = null;
            if (!members.isEmpty()) {
                otherwise.run();
            }
        }
        return false;
    }

    private boolean takeOver(Subscription opened) {
        synchronized (groups) {
            next = null;
            if (opened.served().isEmpty()) {
                opened.close();
                routes.startAgain();
                return false;
            }
            closeCurrent();
            current = opened;
            opening = false;
            outdated = opened.served().size() < members.size();
            return true;
        }
    }

    /** Gives up the replacement. The watches that needed it get a stream of their own. */
    private void keepCurrent() {
        Subscription kept = current;
        if (kept != null) {
            moveAway(watch -> !kept.served().contains(watch));
            outdated = false;
            keepUntilNanos = System.nanoTime() + KEEP_NANOS;
        }
    }

    private void moveAway(Predicate<Watch> which) {
        List<Watch> moving = members.keySet().stream().filter(which).toList();
        if (!moving.isEmpty() && moving.size() < members.size()) {
            groups.move(moving);
        }
    }

    private void notOpened(URI route, IOException failure) {
        failed(route, failure);
        boolean full = failure instanceof WatchRoutes.FullException;
        if (current == null && full) {
            // The node may have room for the watches that only resume.
            moveAway(watch -> !watch.feed().hasBegun());
        } else if (current != null && (full || current.served().size() == members.size())) {
            keepCurrent();
        }
    }

    /** A running watch waits if a new token can help. */
    private void refusedAll(Subscription attempt, CanvassException failure) {
        boolean waiting = false;
        for (Watch watch : List.copyOf(attempt.served())) {
            if (watch.feed().hasBegun() && calls.tokens().awaitsRenewal(failure)) {
                waiting = true;
            } else if (watch.recover(failure)) {
                routes.answered();
            }
        }
        if (waiting) {
            failed(attempt.route, new IOException(failure));
        }
    }

    private void failed(URI route, IOException failure) {
        List<Watch> waiting =
                members.keySet().stream().filter(watch -> current == null || !current.served().contains(watch)).toList();
        routes.failed(route, failure).ifPresent(permanent ->
                waiting.stream().filter(watch -> !watch.feed().hasBegun()).forEach(watch -> watch.end(permanent)));
        Optional<CanvassException> outage =
                waiting.stream().anyMatch(watch -> watch.feed().hasBegun()) ? routes.outage(failure) : Optional.empty();
        waiting.forEach(watch -> watch.interrupted(outage));
    }

    private void follow(Subscription stream) throws InterruptedException {
        try {
            while (true) {
                Subscription.Event event = stream.next();
                boolean waits;
                synchronized (groups) {
                    if (current != stream) {
                        return;
                    }
                    waits = take(stream, event) && event.watch().isBehind() && groups.isolate(event.watch(), this);
                    openIfDue();
                }
                if (waits) {
                    event.watch().awaitListener();
                }
            }
        } catch (IOException e) {
            broke(stream, e);
        }
    }

    /** Returns whether a watch has taken the event. */
    private boolean take(Subscription stream, Subscription.Event event) {
        Watch watch = event.watch();
        long before = watch.feed().revision();
        boolean taken = false;
        boolean advanced = false;
        try {
            taken = stream.deliver(event);
            advanced = watch.feed().revision() != before;
            boolean poor = event.isProgress() ? stream.shouldLeave() : !taken;
            outdated |= poor && System.nanoTime() - keepUntilNanos >= 0;
        } catch (CanvassException e) {
            stopServing(watch);
            outdated |= watch.recover(e);
        }
        if (!opening) {
            routes.worked(advanced, event.isProgress());
        }
        if (event.isLast() && current == stream) {
            leave();
        }
        return taken;
    }

    private void broke(Subscription stream, IOException failure) {
        synchronized (groups) {
            if (current != stream) {
                return;
            }
            closeCurrent();
            if (opening) {
                members.keySet().forEach(watch -> watch.interrupted(Optional.empty()));
            } else {
                failed(stream.route, failure);
                openIfDue();
            }
        }
    }
}
