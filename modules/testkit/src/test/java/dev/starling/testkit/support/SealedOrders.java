package dev.starling.testkit.support;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** The orders of two versions of a program. Equal orders of both have the same text. */
@SuppressWarnings("SameNameButDifferent") // Versions of one program use the same names.
public final class SealedOrders {
  private SealedOrders() {}

  /** The earlier version. */
  public static final class Old {
    private Old() {}

    public sealed interface Order {}

    sealed interface Move extends Order {}

    enum Light implements Order {
      ON
    }

    public record Unload() implements Order {}

    public record Drive(String to) implements Move {}

    record Batch(List<Order> orders) implements Order {}

    record Later<T extends Order>(T order, int seconds) implements Order {}
  }

  /** The later version, each of whose further subtypes fits an earlier one. */
  public static final class New {
    private New() {}

    public sealed interface Order {}

    sealed interface Move extends Order {}

    public enum Light implements Order {
      ON,
      OFF
    }

    record Unload() implements Order {}

    record Drive(String to) implements Move {}

    record Park(Optional<String> at) implements Move {}

    record Batch(List<Order> orders) implements Order {}

    record Later<T extends Order>(T order, int seconds) implements Order {}

    public record Halt() implements Order {}

    public record Honk(int times) implements Order {}

    record Tow(String to) implements Move {}

    public record Race(String to, int speed) implements Move {}

    record Choice(Map<String, Order> orders) implements Order {}

    /** The interface does not tell what it holds. */
    public record Note<T>(T content) implements Order {}
  }

  public record Envelope<T>(T body, List<T> more) {}

  public static New.Order random(Random random, int depth) {
    String place = "p" + random.nextInt(3);
    return switch (random.nextInt(depth == 0 ? 9 : 12)) {
      case 0 -> random.nextBoolean() ? New.Light.ON : New.Light.OFF;
      case 1 -> new New.Unload();
      case 2 -> new New.Drive(place);
      case 3 -> new New.Park(random.nextBoolean() ? Optional.of(place) : Optional.empty());
      case 4 -> new New.Halt();
      case 5 -> new New.Honk(random.nextInt(5));
      case 6 -> new New.Tow(place);
      case 7 -> new New.Race(place, random.nextInt(5));
      case 8 -> new New.Note<>(place);
      case 9 -> new New.Batch(several(random, depth - 1));
      case 10 -> new New.Later<>(random(random, depth - 1), random.nextInt(5));
      default -> new New.Choice(Map.of(place, random(random, depth - 1)));
    };
  }

  public static List<New.Order> several(Random random, int depth) {
    return Stream.generate(() -> random(random, depth)).limit(random.nextInt(3)).toList();
  }
}
