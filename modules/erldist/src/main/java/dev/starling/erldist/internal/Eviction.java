package dev.starling.erldist.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Chooses which unauthenticated connection to close when all places are taken. */
public final class Eviction {
  private Eviction() {}

  /**
   * Returns the oldest connection from the host that has the most. A flood from one host therefore
   * displaces only connections of that host.
   *
   * @param waiting the connections, oldest first
   * @param host returns the remote host of a connection
   * @return null if {@code waiting} is empty
   */
  public static <T> @Nullable T oldestFromBusiestHost(Set<T> waiting, Function<? super T, ?> host) {
    Map<Object, Integer> counts = new HashMap<>();
    for (T one : waiting) {
      counts.merge(host.apply(one), 1, Integer::sum);
    }
    T oldest = null;
    int most = 0;
    for (T one : waiting) {
      int count = counts.getOrDefault(host.apply(one), 0);
      if (count > most) {
        most = count;
        oldest = one;
      }
    }
    return oldest;
  }
}
