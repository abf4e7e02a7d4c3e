package dev.starling.app.cli.text;

import dev.starling.erldist.input.Controls;
import java.io.PrintWriter;

/**
 * The output of all commands. It escapes the {@link Controls} that JSON may contain as they are,
 * which does not change the value of the JSON. Those of ASCII pass, because lines and colors need
 * them; {@link Printable} removes them from text.
 */
public final class TerminalWriter extends PrintWriter {
  public TerminalWriter(PrintWriter target, boolean flushesLines) {
    super(target, flushesLines);
  }

  @Override
  public void write(int c) {
    write(String.valueOf((char) c), 0, 1);
  }

  @Override
  public void write(char[] text, int offset, int length) {
    write(new String(text, offset, length), 0, length);
  }

  @Override
  public void write(String text, int offset, int length) {
    StringBuilder safe = new StringBuilder(length);
    for (int i = offset; i < offset + length; i++) {
      char c = text.charAt(i);
      if (c > ' ' && Controls.includes(c)) {
        safe.append(Printable.of(String.valueOf(c)));
      } else {
        safe.append(c);
      }
    }
    super.write(safe.toString(), 0, safe.length());
  }
}
