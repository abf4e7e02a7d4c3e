package dev.starling.core.value;

import dev.starling.core.api.Value;
import dev.starling.core.mapping.ValueAccess;

/** The one way from this package to the inside of a {@link Value}. */
final class Values {
  static final ValueAccess<Value> VALUES = ValueAccess.grantedBy(Value.Dictionary.class);

  private Values() {}
}
