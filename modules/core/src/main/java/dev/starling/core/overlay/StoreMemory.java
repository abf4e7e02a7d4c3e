package dev.starling.core.overlay;

import dev.starling.core.config.OverlayMemory;

/**
 * The memory of the store.
 *
 * @param usedBytes estimated size of all ids and values
 * @param limits the limits of this node
 * @param exhausted whether this node lacks changes of other members because there is no memory for
 *     them
 * @param refusals how often changes of other members were not accepted for that reason
 */
public record StoreMemory(long usedBytes, OverlayMemory limits, boolean exhausted, long refusals) {}
