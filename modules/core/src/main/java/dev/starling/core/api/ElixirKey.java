package dev.starling.core.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a component of a record a key in Elixir that Java cannot spell. It replaces the name in
 * {@code snake_case}. Reading {@code active?} into {@code active} or {@code isActive} needs no
 * annotation.
 *
 * <pre>
 * &#64;ElixirStruct("Shop.User")
 * record User(&#64;ElixirKey("active?") boolean active) {} // %Shop.User{active?: true}
 * </pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface ElixirKey {
  /** Returns the name of the atom. */
  String value();
}
