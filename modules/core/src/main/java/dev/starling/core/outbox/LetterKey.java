package dev.starling.core.outbox;

/**
 * What is kept of an idempotency key. Hashes give all keys the same small size.
 *
 * @param high the first half of the key's hash
 * @param low its second half
 * @param content the hash of the receiver and the body that the key was used for
 */
public record LetterKey(long high, long low, long content) {}
