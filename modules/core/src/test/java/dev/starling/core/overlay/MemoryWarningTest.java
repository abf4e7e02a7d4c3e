package dev.starling.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.config.OverlayMemory;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryWarningTest {
  private final Problems problems = new Problems();
  private final MemoryWarning warning = new MemoryWarning(problems);

  private List<String> after(long usedBytes, boolean exhausted) {
    OverlayMemory limits = OverlayMemory.of(100 << 20);
    warning.update(new Now(0, 7), new StoreMemory(usedBytes << 20, limits, exhausted, 0));
    return problems.all().stream().map(Problem::text).toList();
  }

  @Test
  void theProblemLastsUntilThereIsEnoughMemoryAgain() {
    assertEquals(List.of(), after(89, false));
    List<String> nearlyFull = after(90, false);
    assertTrue(
        nearlyFull.get(0).startsWith("the shared data takes 90.0 MiB"), nearlyFull::toString);
    assertTrue(nearlyFull.get(0).contains("remove entries"), nearlyFull::toString);
    assertTrue(nearlyFull.get(0).contains("starling inspect"), nearlyFull::toString);
    for (int mebibytes : List.of(99, 100, 81)) {
      assertEquals(
          List.of(nearlyFull.get(0).replace("90.0", mebibytes + ".0")), after(mebibytes, false));
    }
    List<String> exhausted = after(200, true);
    assertTrue(exhausted.get(0).contains("this node shows old data"), exhausted::toString);
    assertEquals(List.of(exhausted.get(0).replace("200.0", "150.0")), after(150, true));
    assertEquals(List.of(), after(79, false));
  }
}
