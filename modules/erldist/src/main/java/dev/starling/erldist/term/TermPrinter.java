package dev.starling.erldist.term;

import java.math.BigInteger;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints one term in Erlang's syntax, truncated to a maximum number of characters. */
final class TermPrinter {
  /** Printing an integer takes quadratic time, so larger ones are described by their size. */
  private static final int MAX_INTEGER_BITS = 4096;

  /** Maximum depth to print. Sufficient for log lines, and safe on a small stack. */
  private static final int MAX_PRINTED_DEPTH = 64;

  private static final String CUT = "...";

  private final StringBuilder text = new StringBuilder();
  private final int maxCharacters;
  private int depth;

  TermPrinter(int maxCharacters) {
    this.maxCharacters = maxCharacters;
  }

  String print(Term term) {
    append(term);
    if (!isFull()) {
      return text.toString();
    }
    text.setLength(Math.max(0, maxCharacters - CUT.length()));
    return text.append(CUT).toString();
  }

  /** Returns whether the text exceeds the maximum. The excess is removed at the end. */
  private boolean isFull() {
    return text.length() > maxCharacters;
  }

  private void append(Term term) {
    if (depth == MAX_PRINTED_DEPTH) {
      text.append(CUT);
      return;
    }
    depth++;
    appendWhole(term);
    depth--;
  }

  private void appendWhole(Term term) {
    switch (term) {
      case Atom atom -> atom(atom.name());
      case IntegerTerm integer -> integer(integer);
      case FloatTerm number -> text.append(Double.toString(number.value()).replace('E', 'e'));
      case BinaryTerm binary -> binary(binary);
      case BitString bits -> bitString(bits);
      case TupleTerm tuple -> {
        text.append('{');
        elements(tuple.elements());
        text.append('}');
      }
      case ListTerm list -> list(list);
      case ImproperList list -> {
        text.append('[');
        elements(list.elements());
        text.append('|');
        append(list.tail());
        text.append(']');
      }
      case MapTerm map -> map(map);
      case NativeRecord record -> record(record);
      case Pid pid -> {
        text.append("#Pid<").append(pid.node().name());
        text.append('.').append(pid.id()).append('.').append(pid.serial()).append('>');
      }
      case PortId port -> {
        text.append("#Port<").append(port.node().name());
        text.append('.').append(Long.toUnsignedString(port.id())).append('>');
      }
      case Reference reference -> {
        text.append("#Ref<").append(reference.node().name());
        for (int i = reference.wordCount() - 1; i >= 0; i--) {
          text.append('.').append(Integer.toUnsignedString(reference.word(i)));
        }
        text.append('>');
      }
      case ExportFun export -> {
        text.append("fun ");
        atom(export.module().name());
        text.append(':');
        atom(export.function().name());
        text.append('/').append(export.arity());
      }
      case OpaqueFun fun -> text.append("#Fun<").append(fun.encoded().length()).append(" bytes>");
    }
  }

  private void elements(List<Term> elements) {
    for (int i = 0; i < elements.size() && !isFull(); i++) {
      if (i > 0) {
        text.append(',');
      }
      append(elements.get(i));
    }
  }

  private void map(MapTerm map) {
    text.append("#{");
    for (int i = 0; i < map.size() && !isFull(); i++) {
      if (i > 0) {
        text.append(',');
      }
      append(map.keyAt(i));
      text.append(" => ");
      append(map.valueAt(i));
    }
    text.append('}');
  }

  private void record(NativeRecord record) {
    text.append('#');
    append(record.module());
    text.append(':');
    append(record.name());
    text.append('{');
    for (int i = 0; i < record.fields().size() && !isFull(); i++) {
      if (i > 0) {
        text.append(',');
      }
      append(record.fields().get(i));
      text.append(" = ");
      append(record.values().get(i));
    }
    text.append('}');
  }

  private void integer(IntegerTerm integer) {
    BigInteger big = integer.big();
    if (big == null) {
      text.append(integer.small());
    } else if (big.bitLength() <= MAX_INTEGER_BITS) {
      text.append(big);
    } else {
      text.append("#Integer<").append(big.bitLength()).append(" bits>");
    }
  }

  private void atom(String name) {
    if (ErlangText.isBareAtom(name)) {
      text.append(name);
    } else {
      quoted(name, '\'');
    }
  }

  private void quoted(String characters, char quote) {
    text.append(quote);
    for (int i = 0; i < characters.length() && !isFull(); ) {
      int character = characters.codePointAt(i);
      ErlangText.appendEscaped(text, character, quote);
      i += Character.charCount(character);
    }
    text.append(quote);
  }

  private void list(ListTerm list) {
    String characters = printable(list);
    if (characters != null) {
      quoted(characters, '"');
    } else {
      text.append('[');
      elements(list.elements());
      text.append(']');
    }
  }

  /**
   * Returns the text of a list of printable characters, or null for other lists. Reads no more
   * characters than can be printed.
   */
  private @Nullable String printable(ListTerm list) {
    if (list.size() == 0) {
      return null;
    }
    StringBuilder characters = new StringBuilder();
    for (int i = 0; i < list.size() && characters.length() <= maxCharacters; i++) {
      if (!(list.get(i) instanceof IntegerTerm integer
          && integer.isLong()
          && ErlangText.isPrintable(integer.small()))) {
        return null;
      }
      characters.appendCodePoint((int) integer.small());
    }
    return characters.toString();
  }

  private void binary(BinaryTerm binary) {
    text.append("<<");
    String characters = binary.length() == 0 ? null : printable(binary);
    if (characters != null) {
      quoted(characters, '"');
      if (characters.chars().anyMatch(c -> c > 0x7f)) {
        text.append("/utf8");
      }
    } else {
      bytes(binary, binary.length());
    }
    text.append(">>");
  }

  /**
   * Returns the text of a binary of printable UTF-8, or null for other binaries and for very long
   * ones.
   */
  private @Nullable String printable(BinaryTerm binary) {
    // A character has at most four bytes. Longer binaries are printed as numbers, up to the
    // maximum.
    if (binary.length() > 4L * maxCharacters) {
      return null;
    }
    try {
      String characters =
          StandardCharsets.UTF_8.newDecoder().decode(binary.toByteBuffer()).toString();
      return characters.codePoints().allMatch(ErlangText::isPrintable) ? characters : null;
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  private void bitString(BitString bits) {
    int last = bits.bytes().length() - 1;
    text.append("<<");
    bytes(bits.bytes(), last);
    if (last > 0) {
      text.append(',');
    }
    text.append((bits.bytes().byteAt(last) & 0xff) >>> (8 - bits.lastBits()));
    text.append(':').append(bits.lastBits()).append(">>");
  }

  private void bytes(BinaryTerm binary, int count) {
    for (int i = 0; i < count && !isFull(); i++) {
      if (i > 0) {
        text.append(',');
      }
      text.append(binary.byteAt(i) & 0xff);
    }
  }
}
