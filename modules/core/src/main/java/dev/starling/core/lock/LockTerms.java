package dev.starling.core.lock;

/**
 * What a program asks for.
 *
 * @param maxMillis 0 for a lease that is renewed
 */
public record LockTerms(String name, String owner, long minMillis, long maxMillis) {}
