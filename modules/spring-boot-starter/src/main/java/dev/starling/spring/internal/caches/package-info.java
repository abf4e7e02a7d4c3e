/**
 * Lets evictions from local caches reach all instances. Each cache is wrapped in a view that
 * publishes its evictions on a topic, and keeps out values that were read before an eviction. Only
 * keys travel, not values.
 */
@NullMarked
package dev.starling.spring.internal.caches;

import org.jspecify.annotations.NullMarked;
