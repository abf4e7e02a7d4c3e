package dev.starling.swarm;

import dev.starling.core.api.SendOutcome;
import java.util.concurrent.CompletionStage;

/**
 * The result of {@link Comms#send}. Both stages fail with a {@link SwarmException} if the swarm is
 * closed first.
 *
 * <p>If the program does not read the outcome of a dropped or rejected message, the node logs a
 * warning that says what to do. For each priority and reason, it does so at most once an hour, and
 * for critical messages once a minute. It does not log the end of a lifetime that the program has
 * set.
 *
 * @param outcome the immediate outcome: sent, queued, dropped or rejected
 * @param completion the final outcome: delivered, dropped or rejected for a critical message; sent,
 *     dropped or rejected for others
 */
public record Dispatch(
    CompletionStage<SendOutcome> outcome, CompletionStage<SendOutcome> completion) {}
