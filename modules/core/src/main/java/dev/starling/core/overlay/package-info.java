/**
 * Replication of the shared data; see {@code docs/internals/protocols/overlay.md}. Every node
 * except a restricted leaf has all entries, and a version vector that says which changes it has
 * applied. Nodes compare vectors and send each other the difference.
 *
 * <p>Other protocols use {@link dev.starling.core.overlay.TacticalOverlay}, and wait for other
 * nodes with {@link dev.starling.core.overlay.Copies}. {@code Synchronizer} passes each input to
 * the parts. These are {@code store}, {@code peer}, {@code catchup}, {@code sending}, {@code
 * repair}, {@code retirement} and {@code counter}. Each may use those before it, and none uses this
 * package.
 *
 * <p>Invariant: equal vectors imply equal stores.
 */
@NullMarked
package dev.starling.core.overlay;

import org.jspecify.annotations.NullMarked;
