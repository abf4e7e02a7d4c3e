package dev.starling.benchmarks.counter;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Formats the costs of two builds side by side. */
final class Table {
  /** The sizes of the two fleets. */
  static final int FEW = 200;

  static final int MANY = 10 * FEW;

  private static final String MISSING = "-";

  private record Column(String title, String format, ToDoubleFunction<Costs> figure) {
    String text(Costs costs) {
      return String.format(Locale.ROOT, format, figure.applyAsDouble(costs));
    }

    String ratio(Costs now, Costs then) {
      double divisor = figure.applyAsDouble(then);
      return divisor == 0
          ? MISSING
          : String.format(Locale.ROOT, "%.2f", figure.applyAsDouble(now) / divisor);
    }
  }

  private static final List<Column> COLUMNS =
      List.of(
          new Column("bytecodes", "%.0f", Costs::bytecodes),
          new Column("allocated bytes", "%.0f", Costs::allocatedBytes),
          new Column("bytes on the wire", "%.0f", Costs::wireBytes),
          new Column("syncs", "%.2f", Costs::syncs));

  private Table() {}

  static String head(String commit) {
    return line("", Column::title) + "\n" + line("", column -> cell("now", commit, "ratio"));
  }

  static String row(Operation operation, Costs now, @Nullable Costs then) {
    return line(
        operation.title(),
        column ->
            then == null
                ? cell(column.text(now), MISSING, MISSING)
                : cell(column.text(now), column.text(then), column.ratio(now, then)));
  }

  /** Formats the largest steps of a base in two fleets. */
  static String steps(Map<String, Long> few, Map<String, Long> many) {
    StringBuilder text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "%-42s | %5d leaves | %5d leaves | ratio%n",
                "allocated bytes of a base's largest step",
                FEW,
                MANY));
    few.forEach((event, bytes) -> {
      long more = Objects.requireNonNull(many.get(event));
      text.append(
          String.format(
              Locale.ROOT,
              "after %-36s | %12d | %12d | %5.2f%n",
              event,
              bytes,
              more,
              (double) more / bytes));
    });
    return text.toString();
  }

  private static String cell(String now, String then, String ratio) {
    return "%7s %8s %5s".formatted(now, then, ratio);
  }

  private static String line(String title, Function<Column, String> cell) {
    StringBuilder line = new StringBuilder("%-18s".formatted(title));
    COLUMNS.forEach(column -> line.append(" | %22s".formatted(cell.apply(column))));
    return line.toString();
  }
}
