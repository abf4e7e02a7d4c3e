/**
 * Offers named locks as {@code @SwarmLock}, as Spring Integration's {@code LockRegistry} and to
 * ShedLock. A call on {@code this} passes no proxy and takes no lock, so the byte code of beans is
 * searched for such calls at the start.
 */
@NullMarked
package dev.starling.spring.internal.locks;

import org.jspecify.annotations.NullMarked;
