package dev.starling.core.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a record the counterpart of a tagged tuple, such as a request or an Erlang record. Its
 * components follow the tag, as {@link Value#elixir} writes them. A record without components is
 * the tag alone.
 *
 * <pre>
 * &#64;ElixirTuple("sell")
 * record Sell(String item, int count) {} // {:sell, "apple", 2}
 * </pre>
 *
 * <p>Reading needs no annotation if the tag is the name of the record in {@code snake_case}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ElixirTuple {
  /** Returns the name of the atom that comes first. */
  String value();
}
