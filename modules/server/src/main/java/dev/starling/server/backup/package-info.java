/**
 * Saves and restores the shared data of a node. {@code docs/operations/backups.md} defines the
 * format.
 */
@NullMarked
package dev.starling.server.backup;

import org.jspecify.annotations.NullMarked;
