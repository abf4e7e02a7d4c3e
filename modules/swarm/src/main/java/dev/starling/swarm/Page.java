package dev.starling.swarm;

import dev.starling.swarm.internal.text.ReadableText;
import java.util.List;
import java.util.Optional;

/**
 * A part of a collection, selected by a {@link PageQuery}. Successive pages contain each key that
 * exists all the time exactly once, whatever else is added or removed meanwhile.
 *
 * @param items in the order of their keys as text
 * @param next selects the following page; empty if this is the last one. The number of items does
 *     not tell whether there are more
 */
public record Page<T>(List<T> items, Optional<PageQuery> next) {
  public Page {
    items = List.copyOf(items);
  }

  @Override
  public String toString() {
    return "Page[items=%s, next=%s]".formatted(ReadableText.of(items), ReadableText.of(next));
  }
}
