package dev.starling.erldist.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;

class TermsTest {
  private static final BigInteger BIG = BigInteger.ONE.shiftLeft(80);

  @Test
  void text() {
    assertEquals("", Terms.text(ListTerm.EMPTY));
    assertEquals("é漢", Terms.text(BinaryTerm.utf8("é漢")));
    Term nested =
        ListTerm.of(
            IntegerTerm.of('a'),
            ListTerm.of(BinaryTerm.utf8("é"), ListTerm.EMPTY),
            new ImproperList(List.of(IntegerTerm.of(0x1f600)), BinaryTerm.utf8("!")));
    assertEquals("aé😀!", Terms.text(nested));
    assertMessage("expected text", () -> Terms.text(Atom.OK));
    assertMessage("expected text", () -> Terms.text(IntegerTerm.of('a')));
    assertMessage("expected text", () -> Terms.text(ListTerm.of(IntegerTerm.of(0xd800))));
    assertMessage("expected text", () -> Terms.text(ListTerm.of(IntegerTerm.of(-1))));
    assertMessage(
        "text in UTF-8, got [<<255>>]",
        () -> Terms.text(ListTerm.of(BinaryTerm.of(new byte[] {(byte) 0xff}))));
    Term deep = BinaryTerm.utf8("x");
    for (int i = 0; i <= Terms.MAX_DEPTH; i++) {
      deep = ListTerm.of(deep);
    }
    Term tooDeep = deep;
    assertMessage("deeper than 256", () -> Terms.text(tooDeep));
  }

  @Test
  void readsTermsOfAnExpectedType() {
    assertEquals(-5, Terms.integer(IntegerTerm.of(-5)));
    assertEquals(2, Terms.tuple(TupleTerm.of(Atom.OK, Atom.NIL), 2).arity());
    assertMessage("got {ok,[1]}", () -> Terms.integer(okAndOne()));
    assertMessage(
        "expected an integer of at most 64 bits", () -> Terms.integer(IntegerTerm.of(BIG)));
    assertMessage("expected a tuple of 3 elements", () -> Terms.tuple(okAndOne(), 3));
    Term longText = BinaryTerm.utf8("x".repeat(10_000));
    assertTrue(
        assertThrows(IllegalArgumentException.class, () -> Terms.integer(longText))
                .getMessage()
                .length()
            < 150);
  }

  private static Term okAndOne() {
    return TupleTerm.of(Atom.OK, ListTerm.of(IntegerTerm.of(1)));
  }

  private static void assertMessage(String part, Runnable conversion) {
    String message =
        String.valueOf(assertThrows(IllegalArgumentException.class, conversion::run).getMessage());
    assertTrue(message.contains(part), message);
  }
}
