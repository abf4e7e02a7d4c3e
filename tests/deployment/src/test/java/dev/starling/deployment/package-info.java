/**
 * Deploys a service on real processes as an orchestrator does, and judges the recorded history.
 *
 * <p>{@link dev.starling.deployment.Orchestrator} runs a seeded sequence of {@link
 * dev.starling.deployment.Step steps} on a {@link dev.starling.deployment.Fleet} of instances. Each
 * instance is a {@link dev.starling.deployment.Service} on a host of its own. What the orchestrator
 * does and what the instances report goes to a {@link dev.starling.deployment.History}, which is
 * the only input of the {@link dev.starling.deployment.Checker}.
 *
 * <p>To cover another feature, let the service use it and report events, and add rules for these
 * events to the checker.
 */
@NullMarked
package dev.starling.deployment;

import org.jspecify.annotations.NullMarked;
