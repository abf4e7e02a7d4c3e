package dev.starling.app.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;

class TextTableTest {
  @Test
  void wideAndCombiningCharactersKeepTheColumnsAligned() {
    TextTable table = new TextTable(Ansi.OFF, "KEY", "VALUE");
    table.row("北京站", "1");
    table.row("e\u0301", "2");
    StringWriter out = new StringWriter();
    table.print(new PrintWriter(out));
    assertEquals(
        List.of("KEY     VALUE", "北京站  1", "e\u0301       2"), out.toString().lines().toList());
  }
}
