package dev.starling.core.api;

import java.util.Arrays;
import java.util.List;

/** An arbitrary total order of values, consistent with {@code equals}. */
final class ValueOrder {
  private ValueOrder() {}

  static int compare(Value a, Value b) {
    if (a == b) {
      return 0;
    }
    if (a.getClass() != b.getClass()) {
      return Integer.compare(rank(a), rank(b));
    }
    return switch (a) {
      case Value.Text x -> x.value().compareTo(((Value.Text) b).value());
      case Value.Symbol x -> x.name().compareTo(((Value.Symbol) b).name());
      case Value.Int x -> x.value().compareTo(((Value.Int) b).value());
      case Value.Real x -> Double.compare(x.value(), ((Value.Real) b).value());
      case Value.Bool x -> Boolean.compare(x.value(), ((Value.Bool) b).value());
      case Value.Null _ -> 0;
      case Value.Bytes x -> Arrays.compareUnsigned(x.shared(), ((Value.Bytes) b).shared());
      case Value.Sequence x -> compare(x.elements(), ((Value.Sequence) b).elements());
      case Value.Tuple x -> compare(x.elements(), ((Value.Tuple) b).elements());
      case Value.Dictionary x -> x.sorted().compareTo(((Value.Dictionary) b).sorted());
    };
  }

  private static int compare(List<Value> a, List<Value> b) {
    int order = Integer.compare(a.size(), b.size());
    for (int i = 0; order == 0 && i < a.size(); i++) {
      order = compare(a.get(i), b.get(i));
    }
    return order;
  }

  private static int rank(Value value) {
    return switch (value) {
      case Value.Text _ -> 0;
      case Value.Symbol _ -> 1;
      case Value.Int _ -> 2;
      case Value.Real _ -> 3;
      case Value.Bool _ -> 4;
      case Value.Null _ -> 5;
      case Value.Bytes _ -> 6;
      case Value.Sequence _ -> 7;
      case Value.Tuple _ -> 8;
      case Value.Dictionary _ -> 9;
    };
  }
}
