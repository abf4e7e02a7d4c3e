package dev.starling.core.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a record the counterpart of an Elixir struct. The record and all its parts are always
 * written as {@link Value#elixir} writes them, and it is not read from another struct. Declare
 * every field of the struct: Elixir adds no defaults to what it receives.
 *
 * <pre>
 * &#64;ElixirStruct("Shop.Order")
 * record Order(long id, BigDecimal unitPrice) {} // %Shop.Order{id: 7, unit_price: Decimal.new("1.50")}
 * </pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ElixirStruct {
  /** Returns the module of the struct, with or without the prefix {@code Elixir.}. */
  String value();
}
