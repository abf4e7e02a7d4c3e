package dev.starling.core.mapping;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The text that Java gives any record, such as {@code Text[value=a]}. Unlike the {@code toString}
 * of a value, it never changes and is never cut, so it is the one to use for a key.
 */
public final class RecordForm {
  /** A system property for programs that rely on this form wherever they print a value. */
  private static final String ALWAYS = "dev.starling.values.recordText";

  private static volatile BooleanSupplier inUse = () -> false;

  private RecordForm() {}

  /** Returns a value, or a component of one, in this form. */
  public static String of(@Nullable Object value) {
    if (value instanceof Record) {
      StringJoiner text = new StringJoiner(", ", value.getClass().getSimpleName() + "[", "]");
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        text.add(component.getName() + "=" + of(read(component, value)));
      }
      return text.toString();
    } else if (value instanceof List<?> list) {
      return list.stream().map(RecordForm::of).toList().toString();
    } else if (value instanceof Map<?, ?> map) {
      StringJoiner text = new StringJoiner(", ", "{", "}");
      map.forEach((key, each) -> text.add(of(key) + "=" + of(each)));
      return text.toString();
    }
    return String.valueOf(value);
  }

  private static @Nullable Object read(RecordComponent component, Object value) {
    try {
      return component.getAccessor().invoke(value);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the records of Value are public", e);
    }
  }

  /**
   * Lets values and their events print in this form while a condition holds on the thread that
   * prints. That is for keys which are objects of a program: their {@code toString} calls that of a
   * value within them. The core knows no threads, so the process has one condition.
   */
  public static void useWhile(BooleanSupplier condition) {
    inUse = condition;
  }

  /** Returns whether the system property is set, or the condition of {@link #useWhile} holds. */
  public static boolean isInUse() {
    return Boolean.getBoolean(ALWAYS) || inUse.getAsBoolean();
  }
}
