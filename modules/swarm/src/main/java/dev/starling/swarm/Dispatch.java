package dev.starling.swarm;

import dev.starling.core.api.SendOutcome;
import java.util.concurrent.CompletionStage;

/**
 * The result of {@link Comms#send}. Both stages fail with a {@link SwarmException} if the swarm is
 * closed first.
 *
 * @param outcome the immediate outcome: sent, queued, dropped or rejected
 * @param completion the final outcome: delivered, dropped or rejected for a critical message; sent,
 *     dropped or rejected for others
 */
public record Dispatch(
    CompletionStage<SendOutcome> outcome, CompletionStage<SendOutcome> completion) {}
