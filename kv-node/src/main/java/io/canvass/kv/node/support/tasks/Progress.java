package io.canvass.kv.node.support.tasks;

/** Receives the progress of long work, on the working thread. It is called often, so it must be quick. */
@FunctionalInterface
public interface Progress {
    Progress NONE = (_, _, _) -> {};

    /**
     * @param step a word or two for the user, such as "Unpacking". Another text begins the next step
     * @param total the value of {@code done} at the end of the step, in any unit; 0 if it is unknown
     */
    void report(String step, long done, long total);
}
