package dev.starling.benchmarks.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionsTest {
  @Test
  void choosesRowsByName() {
    Options options = Options.parse(List.of("--rows", "catch-up,bulk", "--quick"));

    assertEquals(Set.of(Row.BULK, Row.CATCH_UP), options.rows());
    assertEquals(1, options.samples());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--links lan | lan is none of radio, mobile, satellite, radio-jitter, mobile-jitter,"
            + " satellite-jitter, wifi-jitter, radio-download, mobile-download, satellite-download, fast",
        "--recordings /nowhere | cannot read the folder /nowhere",
        "--samples 0 | --samples must be from 1 to 99, not 0",
        "--rows      | --rows needs a value",
        "--fast      | there is no option --fast"
      })
  void namesAWrongArgument(String line, String message) {
    List<String> arguments = List.of(line.split(" ", -1));

    assertEquals(
        message,
        assertThrows(IllegalArgumentException.class, () -> Options.parse(arguments)).getMessage());
  }
}
