package dev.starling.core.port;

/**
 * The times of a link that does not keep to the settings of this node alone: it leads to a leaf, or
 * its channel is crowded.
 *
 * @param unansweredAfterNanos see {@link Contact#UNANSWERED}
 */
public record Pace(long intervalNanos, long unansweredAfterNanos, long downAfterNanos) {}
