package dev.starling.spring.internal.caches;

import org.jspecify.annotations.Nullable;

/** What the caches need of the properties {@code starling.cache.*}. */
public interface CacheSettings {
  String SWITCH = "starling.cache.evict-everywhere";
  String EXEMPT = "starling.cache.exempt";

  @Nullable String group();
}
