package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.core.mapping.RecordForm;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The property stops the start, and the error shows expressions that build the same keys. */
@Isolated("no node starts while the property is set")
class RecordTextPropertyTest {
  private static final String PROPERTY = "dev.starling.values.recordText";

  private static String refusalOf(String setting) {
    System.setProperty(PROPERTY, setting);
    try {
      SwarmBuilder node = Swarm.builder().name("a@127.0.0.1").cookie("x").epmd(EpmdMode.NONE);
      return assertThrows(IllegalArgumentException.class, () -> node.start().close()).toString();
    } finally {
      System.clearProperty(PROPERTY);
    }
  }

  @Test
  void theExpressionForFalsePrintsASingleValuePlainly() {
    String refusal = refusalOf("false");
    assertTrue(refusal.contains("Value.list(v).toString().replaceAll(\"^.|.$\", \"\")"), refusal);

    assertEquals(
        List.of("null", "true", "1", "1.5", "\"a\\n\"", ":ok"),
        Stream.of(
                Value.NULL,
                Value.TRUE,
                Value.of(1),
                Value.of(1.5),
                Value.of("a\n"),
                Value.atom("ok"))
            .map(v -> Value.list(v).toString().replaceAll("^.|.$", ""))
            .toList());
  }

  @Test
  void theExpressionsForTruePrintAsARecordDoes() {
    String refusal = refusalOf("true");
    assertTrue(refusal.contains("\"Sequence[elements=\" + v.elements() + \"]\""), refusal);

    var list = new Value.Sequence(List.of(Value.of("a"), Value.of(1)));
    var tuple = new Value.Tuple(List.of(Value.atom("ok"), Value.NULL));
    Value.Dictionary map = Value.map(Map.of("b", Value.of(1), "a", Value.of("x")));
    assertEquals(RecordForm.of(list), "Sequence[elements=" + list.elements() + "]");
    assertEquals(RecordForm.of(tuple), "Tuple[elements=" + tuple.elements() + "]");
    assertEquals(RecordForm.of(map), "Dictionary[entries=" + map.entries() + "]");
  }
}
