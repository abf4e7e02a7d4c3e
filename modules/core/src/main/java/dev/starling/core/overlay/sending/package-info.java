/**
 * Sending changes as deltas. {@code Fanout} decides who gets them, {@code MergePause} when, and
 * {@code Feed} what goes next onto a link that has room. A {@code Recipient} holds the phase of one
 * member.
 *
 * <p>Invariant: changes are not queued for a member. Each delta is built from the log when it can
 * leave, so a slow member does not slow a writer.
 */
@NullMarked
package dev.starling.core.overlay.sending;

import org.jspecify.annotations.NullMarked;
