package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.NestedExceptionUtils;

@Tag("slow")
class DurableAcksPropertyTest {
  private static final String DURABLE = "starling.durable-acks=true";

  @RegisterExtension final Contexts contexts = new Contexts();

  @Test
  void startsOnlyWithADataDirectory(@TempDir Path data) {
    RuntimeException failure =
        assertThrows(RuntimeException.class, () -> contexts.start("a", DURABLE));
    String message = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
    assertTrue(message.contains("durable-acks: a node without a data directory"), message);

    try (var context = contexts.start("a", DURABLE, "starling.data-directory=" + data)) {
      assertEquals(List.of(), context.getBean(Swarm.class).problems());
    }
  }
}
