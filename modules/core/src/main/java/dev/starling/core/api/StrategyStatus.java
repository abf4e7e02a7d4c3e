package dev.starling.core.api;

import org.jspecify.annotations.Nullable;

/**
 * The state of a discovery strategy.
 *
 * @param strategy its name; if several strategies have the same name, the second one ends in {@code
 *     #2}, and so on
 * @param lastSuccessMillis when it last looked for nodes without a failure, in milliseconds since
 *     the epoch; its start time if it never succeeded
 * @param failure why its last attempt failed; null if it succeeded
 */
public record StrategyStatus(String strategy, long lastSuccessMillis, @Nullable String failure) {}
