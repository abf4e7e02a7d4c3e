/**
 * Conflict-free replicated data types: {@link dev.starling.crdt.LwwRegister}, {@link
 * dev.starling.crdt.OrSet} and {@link dev.starling.crdt.CausalStore}. Each replica changes its copy
 * without coordination; replicas that have merged the same changes are equal. All types are
 * immutable and share structure, except {@link dev.starling.crdt.HybridClock}, which is mutable.
 */
package dev.starling.crdt;
