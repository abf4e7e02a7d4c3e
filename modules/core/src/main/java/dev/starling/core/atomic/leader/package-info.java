/**
 * Orders the atomic calls of all nodes, by ZooKeeper's protocol Zab on top of the shared data.
 * {@link dev.starling.core.atomic.leader.AtomicServer} takes the calls, and a {@link
 * dev.starling.core.atomic.leader.Ballot} proposes, confirms and applies their changes.
 *
 * <p><b>Invariant: whatever any node has applied, each later ballot adopts, with the same dots.</b>
 * So a delta that arrives late is one that its receiver has, or will get anyway. Turns only prevent
 * conflicts; nothing rests on them.
 */
@NullMarked
package dev.starling.core.atomic.leader;

import org.jspecify.annotations.NullMarked;
