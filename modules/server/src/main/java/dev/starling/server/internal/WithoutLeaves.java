package dev.starling.server.internal;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * Further metrics for a {@code PrometheusText} that creates no series for single leaves. A filter
 * on the registry would hide them, too, but only after each scrape has built eleven for every leaf.
 */
public record WithoutLeaves(MeterBinder more) implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    more.bindTo(registry);
  }
}
