package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Streams that watch the keys of {@link Workload}, and resume on any node from their last event ID. */
public final class WatchLoad implements AutoCloseable {
    private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(5);
    /** Ranges that cover all or some of the keys of {@link Workload}. */
    private static final List<String> RANGES = List.of(
            "prefix=", "prefix=create-", "prefix=create-1/", "prefix=create-2/0000/", "prefix=plain-1/", "prefix=plain-2/",
            "prefix=register/", "start=create-2&end=plain-2", "start=p", "prefix=nobody/");

    private final Access access;
    private final List<WatchFollower> followers;

    /** Starts the streams. */
    public WatchLoad(List<String> urls, Access access, int streams, Random random) {
        this.access = access;
        followers = IntStream.range(0, streams)
                .mapToObj(n -> new WatchFollower(urls, access, RANGES.get(n % RANGES.size()), new Random(random.nextLong())))
                .toList();
        followers.forEach(WatchFollower::start);
    }

    /** A quarter of the streams stop reading, but stay connected. */
    public void stallSome() {
        followers.subList(0, followers.size() / 4).forEach(WatchFollower::stopReading);
    }

    public void readOn() {
        followers.forEach(WatchFollower::readOn);
    }

    /**
     * Requires each stream to have seen its range's history once, complete and in order. Writes must have stopped.
     *
     * @return the last revision
     */
    public long verify(LocalCluster cluster) {
        long last = cluster.nodes().stream().mapToLong(WatchLoad::revision).max().orElseThrow();
        await("all streams at revision " + last)
                .atMost(CATCH_UP_LIMIT)
                .until(() -> followers.stream().allMatch(follower -> follower.has(last)));
        long interruptions = followers.stream().mapToLong(WatchFollower::interruptions).sum();
        long lagging = followers.stream().mapToLong(WatchFollower::lagging).sum();
        System.out.println(followers.size() + " streams are at revision " + last + " after " + interruptions
                + " interruptions, " + lagging + " of them for lagging");
        assertThat(interruptions).as("streams that were cut off").isPositive();
        for (String range : RANGES) {
            List<String> history = WatchFollower.history(cluster.urls(), access, range, last);
            if (!range.equals("prefix=nobody/")) {
                assertThat(history).as("changes of %s", range).isNotEmpty();
            }
            followers.stream().filter(follower -> follower.range().equals(range)).forEach(follower -> {
                assertThat(follower.violations()).as("stream of %s", range).isEmpty();
                assertThat(follower.seen(last)).as("stream of %s", range).isEqualTo(history);
            });
        }
        return last;
    }

    /** The number of changes of this key that the stream of all keys has delivered. */
    long changesOf(String key) {
        return followers.getFirst().seen(Long.MAX_VALUE).stream()
                .filter(event -> event.contains("\"key\":\"" + key + "\""))
                .count();
    }

    @Override
    public void close() {
        followers.forEach(WatchFollower::close);
    }

    /** Returns the store's current revision, from a linearizable read. */
    private static long revision(LocalNode node) {
        return await().atMost(CATCH_UP_LIMIT)
                .until(() -> node.http().get(node.url() + "/v1/kv?prefix=&limit=1"), Http.Reply::isSuccess)
                .json()
                .path("revision")
                .asLong();
    }
}
