/**
 * The outbox on disk, and its API. A journal holds what is known of each message, and separate
 * files hold the bodies.
 *
 * <p><b>Invariant.</b> The {@code Index} changes only after the journal has synced the change, and
 * the journal names a body only after that is synced, or together with a copy of it. So all that
 * users read survives a power cut.
 */
@NullMarked
package dev.starling.swarm.internal.outbox;

import org.jspecify.annotations.NullMarked;
