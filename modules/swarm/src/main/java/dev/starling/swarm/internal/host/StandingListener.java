package dev.starling.swarm.internal.host;

import java.util.function.Consumer;

/**
 * A subscriber that a framework declares once, at the start. On a restricted leaf it waits for a
 * missing grant, which shows as a problem, instead of being refused until the next start.
 */
@FunctionalInterface
public interface StandingListener<T> extends Consumer<T> {}
