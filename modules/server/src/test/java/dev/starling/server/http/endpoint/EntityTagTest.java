package dev.starling.server.http.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.server.json.JsonValueReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** These tags follow from the definition in the manual, and must never change. */
class EntityTagTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
          64484891d00847bd1e51aaa707a99ad5 null
          258d6b657e6270aeb7ad882e3dab9016 true
          9aefa2eaafb926f020567c5826a16c95 -12
          f7e4bdb03eefaca0319450705ce053a8 1
          568aa30b44ee99fb93e6b78d2c7afd52 1.0
          bc30cde47269c172393304300a451549 2e23
          ea4cb38773dbeb62118b1a71f70929c7 "1"
          0566c2f70ee0c7b722fdbd0dae5e0e79 "é"
          87c84a96e9e6fc6d545727f0af23eaf6 {"$bytes":"AP8="}
          35277330b2e21de21526a76e8face0b0 [1,[]]
          8c9e804c7d7f0be109bebebeb838077c {"n":1}
          2ef98f5e11c6d0a1531523b4c73bf4bf {"aa":1,"é":2,"b":{}}
          """)
  void ofJson(String tag, String json) {
    Value value = new JsonValueReader(OverlayLimits.DEFAULT).read(json.getBytes(UTF_8));
    assertEquals('"' + tag + '"', EntityTag.of(value));
  }

  @Test
  void ofAtomsAndTuples() {
    assertEquals(
        "\"0adad91da8b526b190f81d07c63bd385\"",
        EntityTag.of(Value.tuple(Value.atom("ok"), Value.FALSE)));
  }

  @Test
  void theManualHasACorrectExample() throws Exception {
    String page = Files.readString(Path.of("..", "..", "docs", "reference", "http.md"));
    assertTrue(page.contains(EntityTag.of(Value.map(Map.of("n", Value.of(1))))));
  }
}
