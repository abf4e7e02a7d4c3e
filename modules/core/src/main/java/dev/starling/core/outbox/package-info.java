/**
 * The outbox: messages that wait on the sender's disk. See {@code
 * docs/internals/protocols/outbox.md}.
 *
 * <p><b>Invariant.</b> An accepted message stays in the store until its outcome is stored, and it
 * leaves only after the store has noted that it may. So a restarted sender knows which messages to
 * mark as repeats, and of which it can say that they never arrived. Nothing depends on the
 * receiver's disk, which only makes repeats rarer.
 *
 * <p>Each receiver has a {@code Sender}, which moves messages from its {@code Backlog} through a
 * {@code Window} to the {@code Reception} on the other node.
 */
@NullMarked
package dev.starling.core.outbox;

import org.jspecify.annotations.NullMarked;
