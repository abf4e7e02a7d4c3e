/**
 * Decides what each connection carries next. See {@code docs/internals/protocols/links.md}.
 *
 * <p>Bytes that are under way cannot be overtaken, and TCP fills any buffer on its path. So a link
 * keeps the queue at home: it writes only as much as the path holds, plus a short time, and asks
 * its {@linkplain dev.starling.core.link.Source sources} for more in order of importance. What
 * waits in the node can still be reordered, merged or dropped.
 *
 * <p>Invariant: the messages of one {@linkplain dev.starling.core.message.Lane lane} are written in
 * order, and nothing waits for longer than a full window, the gap after a piece, or a probe.
 * Nothing is written twice; that is left to TCP.
 */
@NullMarked
package dev.starling.core.link;

import org.jspecify.annotations.NullMarked;
