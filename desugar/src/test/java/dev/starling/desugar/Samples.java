package dev.starling.desugar;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/** Runs each kind of lambda expression, method reference and record method. */
public final class Samples extends ArrayList<String> implements Supplier<Map<String, String>> {
  private static final char[] CHARS = {'a'};

  private final Map<String, String> results = new TreeMap<>();

  private interface Named {
    String name();

    default Supplier<String> greeting() {
      return () -> prefix() + name();
    }

    private String prefix() {
      return "hello ";
    }

    static String nobody() {
      return "nobody";
    }
  }

  private final class Inner {
    Supplier<Supplier<String>> nested(int number) {
      return () -> () -> secret() + number;
    }
  }

  private record Empty() {}

  private record Numbers(
      boolean flag,
      byte tiny,
      short small,
      char letter,
      int number,
      long large,
      float f,
      double d) {}

  private record Box<T>(T content) {}

  @Override
  public Map<String, String> get() {
    lambdas();
    references();
    conversions();
    failures();
    records();
    return results;
  }

  private void lambdas() {
    long large = Long.MAX_VALUE;
    double real = Math.PI;
    boolean flag = isEmpty();
    run("captures values", () -> List.of(large + results.size(), real, flag));
    run("captures this", () -> secret());
    run("nested", () -> new Inner().nested(3).get().get());
    Named named = () -> "you";
    run("in an interface", () -> named.greeting().get());
    Supplier<Runnable> constant = () -> () -> {};
    try {
      run("before finally", () -> flag);
    } finally {
      // javac repeats this block, so two instructions refer to one lambda body.
      run("in finally", () -> flag);
    }
    run("one instance without captures", () -> constant.get() == constant.get());
  }

  private void references() {
    run("private method", this::secret);
    run("private constructor", Empty::new);
    run("method of the superclass", super::toString);
    run("protected method", this::clone);
    run("static method of an interface", Named::nobody);
    Function<List<String>, Integer> size = List::size;
    run("method of an interface", () -> size.apply(List.of("a")));
    Function<StringBuilder, Integer> length = StringBuilder::length;
    run("method of a hidden superclass", () -> length.apply(new StringBuilder("ab")));
    IntFunction<int[]> array = int[]::new;
    run("array", () -> Arrays.toString(array.apply(2)));
    BiFunction<String, String, List<String>> list = Arrays::asList;
    run("variable arguments", () -> list.apply("a", "b"));
    Consumer<String> ignoring = Long::parseLong;
    run("result is ignored", () -> accept(ignoring, "1"));
  }

  private void conversions() {
    IntToDoubleFunction widening = Math::sqrt;
    run("widens an argument", () -> widening.applyAsDouble(2));
    LongSupplier wideResult = "abc"::length;
    run("widens a result", wideResult::getAsLong);
    Function<Integer, String> unboxing = Long::toHexString;
    run("unboxes and widens an argument", () -> unboxing.apply(-1));
    Function<Character, String> character = Integer::toHexString;
    run("widens a character", () -> character.apply('a'));
    ToIntFunction<Box<Character>> genericCharacter = Box::content;
    run("widens a generic character", () -> genericCharacter.applyAsInt(new Box<>('a')));
    IntFunction<Object> boxing = Box::new;
    run("boxes an argument", () -> boxing.apply(1));
    DoubleSupplier generic = new Box<>(7)::content;
    run("unboxes a generic result", generic::getAsDouble);
    Predicate<Box<Boolean>> test = Box::content;
    run("unboxes a boolean", () -> test.test(new Box<>(true)));
  }

  @SuppressWarnings("unchecked") // Passes arguments of a wrong type on purpose.
  private void failures() {
    Function<String, Object> untyped = Box::new;
    run("wrong argument", () -> ((Function<Object, Object>) (Object) untyped).apply(1));
    ToLongFunction<Box<Long>> unboxing = Box::content;
    run("null result", () -> unboxing.applyAsLong(new Box<>(null)));
    run("checked exception", () -> Class.forName("missing"));
  }

  private void records() {
    List<Object> all =
        List.of(
            new Empty(),
            new Empty(),
            new Numbers(true, (byte) -1, (short) -2, 'x', 3, 1L << 40, 0.5f, Double.NaN),
            new Numbers(true, (byte) -1, (short) -2, 'x', 3, 1L << 40, 0.5f, Double.NaN),
            new Numbers(false, (byte) 0, (short) 0, '0', 0, 0, 0f, 0.0),
            new Numbers(false, (byte) 0, (short) 0, '0', 0, 0, -0f, 0.0),
            new Numbers(false, (byte) 0, (short) 0, '0', 0, 0, 0f, -0.0),
            new Numbers(false, (byte) 0, (short) 0, '0', 0, 1L << 32, 0f, 0.0),
            new Box<>(null),
            new Box<>(List.of("a")),
            new Box<>(new ArrayList<>(List.of("a"))));
    run("record text", all::toString);
    run("record hashes", () -> all.stream().map(Object::hashCode).toList());
    run("record equality", () -> all.stream().map(all::lastIndexOf).toList());
    run("record and null", () -> new Empty().equals(null));
    record Characters(char[] array) {}
    run("record with an array", () -> new Characters(CHARS).toString().contains(CHARS.toString()));
  }

  private String secret() {
    return "secret";
  }

  private static boolean accept(Consumer<String> consumer, String text) {
    consumer.accept(text);
    return true;
  }

  private void run(String name, Callable<?> sample) {
    try {
      results.put(name, String.valueOf(sample.call()));
    } catch (Exception e) {
      results.put(name, e.getClass().getName());
    }
  }
}
