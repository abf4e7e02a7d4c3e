package dev.starling.app.cli.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedCharactersTest {
  @Test
  void tellsBytesThatAreNotUtf8FromATypedReplacementCharacter(@TempDir Path folder)
      throws Exception {
    Path arguments = folder.resolve("cmdline");
    assertFalse(Printable.hasReplaced(arguments, "M\ufffdller"), "without the file");

    Files.writeString(arguments, "put\0M\u00fcller\0", ISO_8859_1);
    assertTrue(Printable.hasReplaced(arguments, "M\ufffdller"));

    Files.writeString(arguments, "put\0M\ufffdller\0", UTF_8);
    assertFalse(Printable.hasReplaced(arguments, "M\ufffdller"));
  }
}
