package io.canvass.kv.service.streams;

import java.time.Duration;

/**
 * The options that all streams have.
 *
 * @param progressInterval the time between progress events
 * @param requireLeader whether the stream ends after three election timeouts without a leader
 */
public record StreamOptions(Duration progressInterval, boolean requireLeader) {}
