package dev.starling.core.mapping;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The text that Java gives any record, such as {@code Text[value=a]}. It never changes and is never
 * cut, so it is the one to use for a key. A single value prints in it, unless {@link PlainText} is
 * asked for; a list, tuple, map or event only on request.
 */
public final class RecordForm {
  private static volatile BooleanSupplier inUse = () -> false;
  private static volatile BooleanSupplier avoided = () -> false;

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

  /** The reverse of {@link #useWhile}, for texts that people read. The other condition wins. */
  public static void avoidWhile(BooleanSupplier condition) {
    avoided = condition;
  }

  /** Returns whether the condition of {@link #useWhile} holds. */
  public static boolean isInUse() {
    return inUse.getAsBoolean();
  }

  /** Returns whether the condition of {@link #avoidWhile} holds. */
  public static boolean isAvoided() {
    return avoided.getAsBoolean();
  }
}
