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
    int rank = rank(a);
    int order = Integer.compare(rank, rank(b));
    if (order != 0) {
      return order;
    }
    if (a instanceof Value.Text x && b instanceof Value.Text y) {
      return x.value().compareTo(y.value());
    } else if (a instanceof Value.Symbol x && b instanceof Value.Symbol y) {
      return x.name().compareTo(y.name());
    } else if (a instanceof Value.Int x && b instanceof Value.Int y) {
      return x.value().compareTo(y.value());
    } else if (a instanceof Value.Real x && b instanceof Value.Real y) {
      return Double.compare(x.value(), y.value());
    } else if (a instanceof Value.Bool x && b instanceof Value.Bool y) {
      return Boolean.compare(x.value(), y.value());
    } else if (a instanceof Value.Bytes x && b instanceof Value.Bytes y) {
      return Arrays.compareUnsigned(x.shared(), y.shared());
    } else if (a instanceof Value.Sequence x && b instanceof Value.Sequence y) {
      return compare(x.elements(), y.elements());
    } else if (a instanceof Value.Tuple x && b instanceof Value.Tuple y) {
      return compare(x.elements(), y.elements());
    } else if (a instanceof Value.Dictionary x && b instanceof Value.Dictionary y) {
      return x.sorted().compareTo(y.sorted());
    }
    return 0;
  }

  private static int compare(List<Value> a, List<Value> b) {
    int order = Integer.compare(a.size(), b.size());
    for (int i = 0; order == 0 && i < a.size(); i++) {
      order = compare(a.get(i), b.get(i));
    }
    return order;
  }

  private static int rank(Value value) {
    if (value instanceof Value.Text) {
      return 0;
    } else if (value instanceof Value.Symbol) {
      return 1;
    } else if (value instanceof Value.Int) {
      return 2;
    } else if (value instanceof Value.Real) {
      return 3;
    } else if (value instanceof Value.Bool) {
      return 4;
    } else if (value instanceof Value.Null) {
      return 5;
    } else if (value instanceof Value.Bytes) {
      return 6;
    } else if (value instanceof Value.Sequence) {
      return 7;
    } else {
      return value instanceof Value.Tuple ? 8 : 9;
    }
  }
}
