/**
 * Lets ShedLock keep its locks in the swarm. Each is the named lock of the same name, with {@code
 * lockAtLeastFor} and {@code lockAtMostFor} as its holding times. The provider stores nothing
 * itself, so its locks are exclusive wherever named locks are.
 */
package dev.starling.shedlock;
