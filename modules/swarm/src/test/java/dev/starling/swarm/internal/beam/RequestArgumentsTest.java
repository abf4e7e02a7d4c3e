package dev.starling.swarm.internal.beam;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.Priority;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestArgumentsTest {
  @Test
  void durationsAreMillisecondsOrText() {
    for (Term term :
        List.<Term>of(
            IntegerTerm.of(5_000),
            BinaryTerm.utf8("PT5S"),
            ListTerm.wrapBytes("5 s".getBytes(UTF_8)))) {
      assertEquals(Duration.ofSeconds(5), RequestArguments.duration(term));
    }
    assertThrows(IllegalArgumentException.class, () -> RequestArguments.duration(Atom.of("soon")));
  }

  @Test
  void constantsAreAtomsOrTextInAnyCase() {
    List<Term> terms =
        List.of(Atom.of("high"), Atom.of("HIGH"), BinaryTerm.utf8("High"), IntegerTerm.of(1));
    RequestArguments arguments =
        new RequestArguments("a@h", new Pid(Atom.of("a@h"), 1, 0, 1), terms);
    for (int i = 0; i < 3; i++) {
      assertEquals(Priority.HIGH, arguments.constant(i, Priority.class));
    }
    assertThrows(IllegalArgumentException.class, () -> arguments.constant(3, Priority.class));
  }
}
