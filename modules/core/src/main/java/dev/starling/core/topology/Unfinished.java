package dev.starling.core.topology;

/**
 * Something that a leaving node has not handed over.
 *
 * @param text what it is and what follows from that, in one line
 * @param worthWaiting whether the handover can still succeed
 */
public record Unfinished(String text, boolean worthWaiting) {}
