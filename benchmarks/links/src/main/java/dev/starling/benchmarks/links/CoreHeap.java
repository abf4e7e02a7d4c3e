package dev.starling.benchmarks.links;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the objects of one simulated node, whose heap holds all other nodes too. It follows all
 * references except those to classes, loggers and the test kit, and assumes compressed pointers.
 * The JVM must open the packages of the JDK that it meets.
 */
final class CoreHeap {
  private static final int OBJECT_HEADER_BYTES = 12;
  private static final int ARRAY_HEADER_BYTES = 16;
  private static final Map<Class<?>, Integer> WIDTHS =
      Map.of(
          long.class,
          8,
          double.class,
          8,
          char.class,
          2,
          short.class,
          2,
          byte.class,
          1,
          boolean.class,
          1);

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Queue<Object> waiting = new ArrayDeque<>();

  private CoreHeap() {}

  static long bytes(Object core) throws IllegalAccessException {
    CoreHeap heap = new CoreHeap();
    heap.reach(core);
    long bytes = 0;
    for (Object next = heap.waiting.poll(); next != null; next = heap.waiting.poll()) {
      long size = next.getClass().isArray() ? heap.visitArray(next) : heap.visitFields(next);
      bytes += (size + 7) / 8 * 8;
    }
    return bytes;
  }

  private void reach(@Nullable Object object) {
    if (object != null
        && !(object instanceof Class || object instanceof System.Logger)
        && !object.getClass().getName().startsWith("dev.starling.testkit.")
        && seen.add(object)) {
      waiting.add(object);
    }
  }

  private long visitArray(Object array) {
    if (array instanceof Object[] elements) {
      for (Object element : elements) {
        reach(element);
      }
    }
    return ARRAY_HEADER_BYTES + Array.getLength(array) * width(array.getClass().getComponentType());
  }

  private long visitFields(Object object) throws IllegalAccessException {
    long bytes = OBJECT_HEADER_BYTES;
    for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          bytes += width(field.getType());
          if (!field.getType().isPrimitive()) {
            field.setAccessible(true);
            reach(field.get(object));
          }
        }
      }
    }
    return bytes;
  }

  private static long width(Class<?> type) {
    return WIDTHS.getOrDefault(type, 4);
  }
}
