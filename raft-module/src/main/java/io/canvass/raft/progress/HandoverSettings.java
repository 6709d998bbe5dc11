package io.canvass.raft.progress;

/**
 * When a leader that works hands over. A leader that is stuck always does.
 *
 * @param priority from 0 to {@link #MAX_PRIORITY}; a leader hands over to a healthy voter with a higher one
 * @param whenSlow whether a leader hands over to a voter that would be far faster. Speed then outranks priority
 */
public record HandoverSettings(int priority, boolean whenSlow) {
    public static final int MAX_PRIORITY = 100;
    public static final HandoverSettings DEFAULT = new HandoverSettings(0, true);

    public HandoverSettings {
        if (priority < 0 || priority > MAX_PRIORITY) {
            throw new IllegalArgumentException("priority is " + priority + "; it must be from 0 to " + MAX_PRIORITY);
        }
    }
}
