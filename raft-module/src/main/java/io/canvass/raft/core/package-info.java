/**
 * The Raft protocol as a deterministic state machine. {@link io.canvass.raft.core.RaftCore#step} takes an input and
 * returns the effects to perform and the next deadline.
 *
 * <p>This package has no threads, clocks, I/O, logging or randomness of its own, which an ArchUnit test enforces. Every
 * input carries the time, in non-negative monotonic nanoseconds, and the caller supplies the random generator.
 * {@link io.canvass.raft.core.Outcome} lists the caller's duties.
 *
 * <p>The terms come from Kafka's KRaft: an epoch is a Raft term, and an observer is a learner.
 *
 * <p>Read {@code Input}, {@code Effect} and {@code RaftCore} first. For elections, go on with {@code Role}, {@code Elections},
 * {@code Round} and {@code VoteJudge}. For the log, read {@code LogSender}, {@code Progress} and {@code Replication}.
 */
@NullMarked
package io.canvass.raft.core;

import org.jspecify.annotations.NullMarked;
