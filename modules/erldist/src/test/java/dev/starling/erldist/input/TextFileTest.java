package dev.starling.erldist.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
  @Test
  void readsUtf8AndEachEncodingWithAMark() throws IOException {
    String text = "a ü\r\n" + "😀x".repeat(5_000);
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
      for (String mark : charset.equals("UTF-8") ? List.of("", "\uFEFF") : List.of("\uFEFF")) {
        byte[] saved = (mark + text).getBytes(Charset.forName(charset));
        assertEquals(text, TextFile.of("f", saved).text(), charset);
        assertArrayEquals(
            text.getBytes(UTF_8),
            TextFile.toUtf8(new ByteArrayInputStream(saved)).readAllBytes(),
            charset);
      }
    }
  }

  @Test
  void utf16WithoutAMarkIsRefusedWithItsCause() throws IOException {
    for (String charset : List.of("UTF-16LE", "UTF-16BE")) {
      TextFile file = TextFile.of("f", "# a\nb".getBytes(Charset.forName(charset)));
      assertEquals(
          "f, line 1: " + TextFile.NOT_TEXT,
          assertThrows(IOException.class, file::entries).getMessage());
    }
  }

  @Test
  void entriesLeaveOutCommentsInAnyEncoding() throws IOException {
    TextFile file = TextFile.of("f", "# Büro\r\n\r a#b \t# Büro\n#c\nd".getBytes(ISO_8859_1));
    assertEquals(
        List.of(new TextFile.Line("f", 3, "a#b"), new TextFile.Line("f", 5, "d")), file.entries());
  }

  @Test
  void errorsNameFileAndLineButNoContent(@TempDir Path folder) {
    assertEquals(
        "f, line 2: is not text in UTF-8, or in UTF-16 with a byte order mark; save the file as UTF-8",
        assertThrows(
                IOException.class,
                () -> TextFile.of("f", "a\nsecrüt".getBytes(ISO_8859_1)).entries())
            .getMessage());
    assertEquals(
        folder + " is a directory, not a file",
        assertThrows(IOException.class, () -> TextFile.read(folder, 9)).getMessage());
    assertEquals(
        "\"f\" does not exist; its name is in quotes",
        assertThrows(IOException.class, () -> TextFile.read(Path.of("\"f\""), 9)).getMessage());
  }

  @Test
  void theLimitIsExact() throws IOException {
    assertEquals(
        "abc", TextFile.read("f", new ByteArrayInputStream("abc".getBytes(UTF_8)), 3).text());
    assertEquals(
        "f is too large: it has more than 1 KiB",
        assertThrows(
                IOException.class,
                () -> TextFile.read("f", new ByteArrayInputStream(new byte[1_025]), 1_024))
            .getMessage());
  }
}
