/**
 * A deterministic network in memory: several protocol cores on one virtual clock. Processes can be
 * suspended, slowed down, killed and restarted; links can be cut; connections can stall, be
 * half-closed and be reset; clocks can be wrong. Messages are encoded and decoded by the production
 * code. The same seed gives the same run.
 */
package dev.starling.testkit.world;
