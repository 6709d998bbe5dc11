package io.canvass.raft.simulation;

/** A run violated an invariant. The message starts with the invariant's name. */
public final class InvariantViolation extends AssertionError {
    private static final long serialVersionUID = 1;

    private final String invariant;

    public InvariantViolation(String invariant, String what) {
        super(invariant + ": " + what);
        this.invariant = invariant;
    }

    public InvariantViolation(String invariant, String what, Throwable cause) {
        super(invariant + ": " + what, cause);
        this.invariant = invariant;
    }

    public String invariant() {
        return invariant;
    }
}
