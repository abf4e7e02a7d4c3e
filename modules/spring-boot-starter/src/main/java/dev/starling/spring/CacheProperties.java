package dev.starling.spring;

import dev.starling.spring.internal.caches.CacheSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code starling.cache.*}.
 *
 * @param evictEverywhere Whether an eviction from a local cache reaches all instances.
 * @param group Name that the instances share which evict for each other. Default: the value of
 *     spring.application.name.
 * @param exempt Names of caches that stay local: they neither send nor follow evictions.
 */
@ConfigurationProperties("starling.cache")
record CacheProperties(
    @DefaultValue("false") boolean evictEverywhere,
    @Nullable String group,
    @DefaultValue List<String> exempt)
    implements CacheSettings {}
