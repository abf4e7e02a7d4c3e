package dev.starling.spring.internal.locks;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Refuses keys of locks that hold a set or map without a fixed order. Sorting it would rename the
 * lock, so that it would not exclude instances that do not sort it.
 */
public final class KeyOrder {
  private static final int MAX_DEPTH = 4;
  private static final int MAX_PARTS = 16;

  private KeyOrder() {}

  public static void check(@Nullable Object key) {
    if (isUnordered(key, MAX_DEPTH)) {
      throw new IllegalArgumentException(
          "the key has a set or map whose order can differ between instances, which then take"
              + " different locks. Sort it, as in new java.util.TreeSet(#ids)");
    }
  }

  private static boolean isUnordered(@Nullable Object part, int depth) {
    if (part == null || part instanceof CharSequence || part instanceof Number || depth == 0) {
      return false;
    }
    return (part instanceof Set && !(part instanceof SortedSet || part instanceof EnumSet))
        || (part instanceof Map && !(part instanceof SortedMap || part instanceof EnumMap))
        || partsOf(part).stream().limit(MAX_PARTS).anyMatch(each -> isUnordered(each, depth - 1));
  }

  private static Collection<?> partsOf(Object whole) {
    if (whole instanceof Collection<?> elements) {
      return elements;
    } else if (whole instanceof Map<?, ?> map) {
      return map.values();
    } else if (whole instanceof Optional<?> optional) {
      return optional.stream().toList();
    }
    List<@Nullable Object> components = new ArrayList<>();
    // The text of a record, or of Kotlin's data class, shows its fields.
    if (whole instanceof Record
        || ReflectionUtils.findMethod(whole.getClass(), "component1") != null) {
      ReflectionUtils.doWithFields(
          whole.getClass(),
          field -> components.add(field.get(whole)),
          field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
    }
    return components;
  }
}
