package dev.starling.swarm.internal.raxol;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import org.junit.jupiter.api.Test;

class RaxolEchoesTest {
  private static final OverlayKey KEY = new OverlayKey(OverlayKind.ENTITY, "u");

  private long nanos;
  private final RaxolEchoes echoes = new RaxolEchoes(() -> ++nanos);

  private static Term heading(int heading) {
    return MapTerm.of(Atom.of("heading"), IntegerTerm.of(heading));
  }

  @Test
  void aValueCountsForItsKeyAndForALimitedTime() {
    echoes.note(KEY, heading(1));
    assertTrue(echoes.includes(KEY, heading(1)));
    assertFalse(echoes.includes(KEY, heading(2)));
    assertFalse(echoes.includes(new OverlayKey(OverlayKind.ENTITY, "v"), heading(1)));
    nanos += RaxolEchoes.MEMORY_NANOS;
    assertFalse(echoes.includes(KEY, heading(1)));
  }

  @Test
  void aForgottenValueCanBeNotedAgain() {
    for (int round = 0; round < 2; round++) {
      echoes.note(KEY, heading(1));
      assertTrue(echoes.includes(KEY, heading(1)));
      echoes.forget(KEY);
      assertFalse(echoes.includes(KEY, heading(1)));
    }
  }

  @Test
  void theOldestValueGoesAtTheLimit() {
    for (int i = 0; i <= RaxolEchoes.MAX_VALUES; i++) {
      echoes.note(KEY, heading(i));
    }
    assertFalse(echoes.includes(KEY, heading(0)));
    assertTrue(echoes.includes(KEY, heading(1)));
  }
}
