package dev.starling.app.cli.text;

import dev.starling.app.top.screen.Text;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.Ansi.IStyle;
import picocli.CommandLine.Help.Ansi.Style;

/**
 * Prints a table with headings. Each column is as wide as its widest cell on a terminal. Cells are
 * plain text, not markup.
 */
public final class TextTable {
  private static final String GAP = "  ";

  private final Ansi ansi;
  private final List<Row> rows = new ArrayList<>();
  private boolean hasPrinted;

  private static final class Row {
    private final List<String> cells;

    /** Styles by column index. */
    private final Map<Integer, String> styles = new HashMap<>();

    Row(List<String> cells) {
      this.cells = cells;
    }
  }

  public TextTable(Ansi ansi, String... headings) {
    this.ansi = ansi;
    row(headings);
  }

  /** Adds a row. Cells without a heading are not printed. */
  public void row(String... cells) {
    rows.add(new Row(Stream.of(cells).map(Printable::of).toList()));
  }

  /** Sets the picocli style of a cell in the last row, such as {@code red}. */
  public void paint(int column, String style) {
    rows.get(rows.size() - 1).styles.put(column, style);
  }

  public boolean isEmpty() {
    return rows.size() == 1 && !hasPrinted;
  }

  /** Prints and forgets the rows so far. Only the first call that has rows prints the headings. */
  public void printNewRows(PrintWriter out) {
    if (!isEmpty()) {
      print(out);
      rows.subList(1, rows.size()).clear();
      hasPrinted = true;
    }
  }

  public void print(PrintWriter out) {
    int[] widths = IntStream.range(0, rows.get(0).cells.size()).map(this::width).toArray();
    for (Row row : rows.subList(hasPrinted ? 1 : 0, rows.size())) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < widths.length; column++) {
        String cell = row.cells.get(column);
        line.append(painted(cell, row.styles.get(column)));
        if (column < widths.length - 1) {
          line.append(" ".repeat(widths[column] - Text.width(cell))).append(GAP);
        }
      }
      out.println(line);
    }
    out.flush();
  }

  private int width(int column) {
    return rows.stream().mapToInt(row -> Text.width(row.cells.get(column))).max().orElse(0);
  }

  private String painted(String cell, @Nullable String style) {
    if (style == null || !ansi.enabled()) {
      return cell;
    }
    IStyle[] styles = Style.parse(style);
    return Style.on(styles) + cell + Style.off(styles);
  }
}
