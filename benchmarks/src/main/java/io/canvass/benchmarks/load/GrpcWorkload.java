package io.canvass.benchmarks.load;

/** What a {@link GrpcLoop} sends, and how the responses are checked. No method blocks. */
interface GrpcWorkload {
    /** Starts the calls that must end before the clock starts. */
    default void prepare() {}

    void start(EventLoop.Schedule schedule, long now);

    /** Called at least every 10 ms while the schedule lasts. */
    default void tick(long now) {}

    /** Starts the calls that remove what {@link #prepare} created. */
    default void cleanUp() {}

    /** The number of responses that are still due. */
    long pending();
}
