/**
 * Runs the methods with {@code @ShardOwner} for the shards that this instance owns. Without a node,
 * it owns all of them.
 */
@NullMarked
package dev.starling.spring.internal.shards;

import org.jspecify.annotations.NullMarked;
