/**
 * The table of leases and its copies. {@code LockTable} is the copy of this node, and {@code
 * TableJournal} stores it. {@code Replication} brings each version to the voters, or to the lease
 * store. {@code LockProblems} serves all parts of the locks.
 *
 * <p>Invariant: a commander's table has every change that an earlier commander has confirmed.
 */
@NullMarked
package dev.starling.core.lock.table;

import org.jspecify.annotations.NullMarked;
