package dev.starling.app.top;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.jline.utils.NonBlockingReader;
import org.junit.jupiter.api.Test;

class KeyReaderTest {
  /** Input that is there at once. A thread that reads it could be late for an escape sequence. */
  private static final class Typed extends NonBlockingReader {
    private final StringReader text;

    Typed(String text) {
      this.text = new StringReader(text);
    }

    @Override
    protected int read(long timeout, boolean isPeek) throws IOException {
      return text.read();
    }

    @Override
    public int readBuffered(char[] target, int from, int length, long timeout) throws IOException {
      return text.read(target, from, length);
    }

    @Override
    public void close() {
      text.close();
    }
  }

  private static List<String> keys(String typed) throws IOException {
    List<String> keys = new ArrayList<>();
    KeyReader reader = new KeyReader(new Typed(typed));
    for (String key = reader.next(); key != null; key = reader.next()) {
      keys.add(key);
    }
    return keys;
  }

  @Test
  void decodesCharactersAndEscapeSequences() throws IOException {
    assertEquals(List.of("q", "?", "é", "😀"), keys("q?é😀"));
    assertEquals(
        List.of("up", "down", "right", "left", "home", "end", "pageup", "pagedown", "backtab"),
        keys("\u001b[A\u001b[B\u001bOC\u001bOD\u001b[H\u001bOF\u001b[5~\u001b[6~\u001b[Z"));
    assertEquals(
        List.of("tab", "enter", "enter", "backspace", "backspace", "redraw"),
        keys("\t\r\n\u007f\b\f"));
    assertEquals(List.of("interrupt", "suspend"), keys("\u0003\u001a"));
    assertEquals(List.of("esc"), keys("\u001b"));
  }

  @Test
  void ignoresUnknownSequences() throws IOException {
    assertEquals(List.of("", "", "x"), keys("\u001b[1;2;3;4u\u001b[<0;1;2Mx"));
    assertEquals(List.of(""), keys("\u001b[1;"));
    assertEquals(List.of("", "a"), keys("\u0001a"));
    assertEquals("", keys("\u001b[" + "1".repeat(100)).get(0));
  }
}
