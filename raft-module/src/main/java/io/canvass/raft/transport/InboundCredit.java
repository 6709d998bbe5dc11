package io.canvass.raft.transport;

/**
 * Limits the messages and bytes that a stream has delivered but the core has not released. A slow core then slows the
 * sender instead of filling the heap. Thread-safe.
 */
final class InboundCredit {
    static final int MAX_UNRELEASED_MESSAGES = 64;

    /** The last message may exceed this limit. */
    static final long MAX_UNRELEASED_BYTES = 32 << 20;

    private final long maxBytes;
    private int messages;
    private long bytes;
    private boolean withheld;

    /** @param maxBytes the limit on unreleased bytes, which the last message may exceed */
    InboundCredit(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Counts a message that is about to be delivered. Returns whether to request the next one now. */
    synchronized boolean hold(int size) {
        if (withheld) {
            throw new IllegalStateException("Received a message without flow control credit");
        }
        messages++;
        bytes += size;
        withheld = isSpent();
        return !withheld;
    }

    /**
     * Releases a message. Returns true if the stream had run out of credit and now has some again. The caller must then
     * request one message.
     */
    synchronized boolean release(int size) {
        if (messages < 1 || bytes < size) {
            throw new IllegalStateException("More messages were released than delivered");
        }
        messages--;
        bytes -= size;
        if (withheld && !isSpent()) {
            withheld = false;
            return true;
        }
        return false;
    }

    private boolean isSpent() {
        return messages >= MAX_UNRELEASED_MESSAGES || bytes >= maxBytes;
    }
}
