package io.canvass.raft.core;

/**
 * The position of the last compacted entry and the configuration in effect there. Everything up to it is committed and
 * applied. A joining replica starts with a base at {@link LogPosition#ZERO}, which holds the configuration it received
 * when it joined.
 */
public record LogBase(LogPosition position, Configuration configuration) {
    public LogBase {
        boolean isPlace = position.index() > 0 && position.epoch() >= 0;
        if (!isPlace && !position.equals(LogPosition.ZERO)) {
            throw new IllegalArgumentException("Invalid log base: " + position);
        }
    }
}
