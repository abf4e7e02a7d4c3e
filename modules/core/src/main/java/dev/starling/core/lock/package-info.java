/**
 * Named locks and shards: a bounded table of leases that the commander grants. {@code LockManager}
 * joins four parts. The {@code client} holds leases, the {@code server} grants them, {@code data}
 * makes shared data follow them, and the {@code table} stores them. Client and server know each
 * other only by their messages. See {@code docs/internals/protocols/locks.md}.
 *
 * <p>Invariant: each term has a server of its own. What must outlast a term is in the table.
 */
@NullMarked
package dev.starling.core.lock;

import org.jspecify.annotations.NullMarked;
