package dev.starling.crdt;

/**
 * A live write: one that no later change has replaced.
 *
 * @param stamp see {@link HybridClock}
 */
public record Write<K, V>(Dot dot, long stamp, K key, V value) {}
