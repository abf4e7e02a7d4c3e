package dev.starling.core.mapping;

import org.jspecify.annotations.Nullable;

/**
 * Asks {@code Value.from(Object)} to convert an object, and to add {@code @type} to each record in
 * it whose map another subtype of its sealed interface also fits, or that requires no component.
 *
 * @param declared the class as which the object is meant to be read; {@code Object} if unknown
 * @param addedKey a key that the map of the whole object gets later unless it has it; or null
 */
public record Tagged(@Nullable Object object, Class<?> declared, @Nullable String addedKey) {}
