package io.canvass.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One acquisition of a {@link SharedLock}, as a key with a TTL. The revision that created the key is its token and its
 * place in the queue. Claims can only leave the queue ahead of it, so a claim whose turn has come keeps it.
 *
 * <p>The lease of such a key ends when the key is deleted, so a renewal also shows that the claim exists. The client
 * renews only a lease that a response has named, so a claim whose response was lost expires. Immutable.
 */
final class Claim extends Claimant {
    /** The holders and waiters of one name. Each waiting client keeps their keys in memory. */
    static final int MAX_CLAIMS = 2000;

    private final Calls calls;
    private final Rule rule;
    private final Duration ttl;
    private final Optional<String> owner;
    private final String key;
    /** Present once the store has given a place. */
    private final Optional<Place> place;

    private record Place(long token, Optional<String> cluster) {}

    /**
     * Where the claims are, and which of them hold the lock.
     *
     * @param root the prefix of all claims of a name
     * @param queue the folder in it for this kind of lock and number of permits. The rest of the root must be empty
     * @param own the prefix of this claim's key
     * @param rivals the prefix of the claims that count against this one
     * @param permits the claim holds the lock if fewer rivals are ahead of it
     */
    record Rule(String root, String queue, String own, String rivals, int permits) {
        static Rule semaphore(String name, int permits) {
            String root = Names.folder(name, "claims");
            String queue = root + "permits-" + permits + "/";
            return new Rule(root, queue, queue, queue, permits);
        }

        static Rule reader(String name) {
            Rule writer = writer(name);
            return new Rule(writer.root, writer.queue, writer.queue + "read/", writer.own, 1);
        }

        static Rule writer(String name) {
            String root = Names.folder(name, "claims");
            String queue = root + "lock/";
            return new Rule(root, queue, queue + "write/", queue, 1);
        }
    }

    Claim(Calls calls, Rule rule, Duration ttl, Optional<String> owner) {
        this(calls, rule, ttl, owner, rule.own() + UUID.randomUUID(), Optional.empty());
    }

    private Claim(Calls calls, Rule rule, Duration ttl, Optional<String> owner, String key, Optional<Place> place) {
        this.calls = calls;
        this.rule = rule;
        this.ttl = ttl;
        this.owner = owner;
        this.key = key;
        this.place = place;
    }

    Rule rule() {
        return rule;
    }

    String key() {
        return key;
    }

    /** Holds for as long as the store has this claim. */
    Condition exists() {
        Place given = place.orElseThrow();
        return Condition.createRevision(key, Condition.Is.EQUAL, given.token()).inCluster(given.cluster());
    }

    @Override
    Claim newClaimant() {
        return new Claim(calls, rule, ttl, owner);
    }

    @Override
    Claim newWaiter() {
        return newClaimant();
    }

    @Override
    TurnSignals turns() {
        return calls.claimQueues();
    }

    @Override
    Duration ttl() {
        return ttl;
    }

    @Override
    Request join() {
        return enter(placeTtl());
    }

    @Override
    Request claim() {
        return write(transaction().when(exists()), ttl).request();
    }

    @Override
    boolean canTryWithoutPlace() {
        return false;
    }

    /**
     * The request that joins the queue. It counts the other claims instead of listing them, because the store keeps
     * each result for retries. A protected prefix requires the condition on the claim's own key.
     */
    private Request enter(Duration life) {
        Transaction entry = transaction()
                .when(Condition.createRevision(key, Condition.Is.EQUAL, 0),
                        Condition.empty(KeyRange.between(rule.root(), rule.queue())),
                        Condition.empty(KeyRange.between(after(rule.queue()), after(rule.root()))))
                .count(KeyRange.prefix(rule.rivals()))
                .count(KeyRange.prefix(rule.queue()));
        return write(entry, life).otherwise().list(KeyRange.prefix(rule.root()), ReadOption.limit(1), ReadOption.keysOnly()).request();
    }

    /** The first key after a folder. */
    private static String after(String folder) {
        return folder.substring(0, folder.length() - 1) + (char) ('/' + 1);
    }

    private Transaction transaction() {
        return new CanvassClient(calls).transaction();
    }

    private Transaction write(Transaction transaction, Duration life) {
        return transaction.put(key, Names.utf8(owner.orElse(CanvassLock.HOST)), life).get(key);
    }

    @Override
    Ticket ticket(Reply reply) {
        TransactionResult result = TransactionResult.of(reply.json());
        List<RangeResult> ranges = result.ranges();
        if (!result.succeeded()) {
            throw place.isPresent()
                    ? refusal("lock-held", "The claim " + key + " has ended, so its turn has passed.")
                    : refusal("claims-differ", "The claim " + ranges.get(0).entries().get(0).key() + " is for another kind of lock or"
                            + " another number of permits than " + rule.queue() + ". All users of a name must agree.");
        }
        Entry written = result.read().get(0).orElseThrow();
        Claim placed = new Claim(calls, rule, ttl, owner, key, Optional.of(new Place(written.createRevision(), reply.cluster())));
        boolean waiting = place.isEmpty() && ranges.get(0).count() >= rule.permits();
        Ticket ticket = new Ticket(placed, written.createRevision(), written.lease().orElseThrow(), reply.cluster(), waiting);
        if (place.isEmpty() && ranges.get(1).count() >= MAX_CLAIMS) {
            // A transaction cannot compare a count, so a claim beyond the limit is written and then removed.
            calls.holdings().finishBeforeClose(calls.leftovers().repeatIfUnanswered(ticket.remove(calls), () -> ticket.remove(calls)));
            throw refusal("too-many-claims", rule.queue() + " already has " + MAX_CLAIMS + " holders and waiters.");
        }
        return ticket;
    }

    private static CanvassException refusal(String type, String message) {
        return new CanvassException(type, message, CanvassException.Outcome.NOT_APPLIED, null);
    }

    @Override
    Map<String, ?> renewal(String lease, long token) {
        return Map.of("id", lease, "key", key);
    }

    @Override
    Request release(long token) {
        return deletion();
    }

    /** No other acquisition has this key, so the request needs no token. */
    private Request deletion() {
        return WriteOption.apply(Request.ofKey("DELETE", key), WriteOption.ifPresent());
    }

    @Override
    boolean wasReleased(Reply reply) {
        return reply.json().number("deleted") > 0;
    }

    @Override
    CompletableFuture<Boolean> leaveQueue(Supplier<Duration> within) {
        return Results.optional(calls.send(deletion().urgent(), within.get()), "precondition-failed").thenApply(Optional::isPresent);
    }

    @Override
    public String toString() {
        return rule.own() + owner.map(label -> " (" + label + ")").orElse("");
    }
}
