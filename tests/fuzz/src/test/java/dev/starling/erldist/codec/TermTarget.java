package dev.starling.erldist.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.NativeRecord;
import dev.starling.erldist.term.RandomTerms;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.fuzz.Target;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A term without a version byte. A decoded term survives a round trip, and does not depend on where
 * the window of the decoder ends.
 */
public final class TermTarget implements Target {
  /** Leaves one level for the tuple of {@link #acrossWindows}. */
  private static final TermLimits LIMITS = new TermLimits(Terms.MAX_DEPTH - 1, 100_000, 0);

  /** A fun with one free variable. Only a BEAM creates funs. */
  private static final byte[] FUN =
      HexFormat.of()
          .parseHex(
              "7000000038"
                  + "00".repeat(21)
                  + "00000001"
                  + "77016d61076107"
                  + "587703614062"
                  + "00".repeat(12)
                  + "6101");

  /** Returns the bytes of a term, without a version byte. */
  public static byte[] encode(Term term) {
    ByteBuf out = Unpooled.buffer();
    TermEncoder.encode(term, out);
    return ByteBufUtil.getBytes(out);
  }

  /** Returns the term at the start of the bytes, or null if there is none. */
  public static @Nullable Term decode(byte[] bytes) {
    try {
      return new TermDecoder(LIMITS).decode(Unpooled.wrappedBuffer(bytes));
    } catch (TermFormatException e) {
      return null;
    }
  }

  @Override
  public List<byte[]> seeds() {
    RandomTerms terms = new RandomTerms(5);
    Random random = new Random(6);
    List<byte[]> seeds = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Term term = terms.next(3);
      seeds.add(encode(term));
      seeds.add(SpecificationEncoder.anyForm(term, random));
    }
    seeds.removeIf(seed -> seed.length > 500);
    seeds.add(FUN);
    Term deep = new NativeRecord(Atom.OK, Atom.OK, true, List.of(Atom.NIL), List.of(Atom.TRUE));
    seeds.add(encode(deep));
    for (int depth = 1; depth < LIMITS.maxDepth(); depth++) {
      deep = TupleTerm.of(deep);
    }
    seeds.add(encode(deep));
    return seeds;
  }

  @Override
  public boolean check(byte[] input) throws TermFormatException {
    Term term = decode(input);
    if (term == null) {
      return false;
    }
    Term again = decode(encode(term));
    assertEquals(term, again);
    assertEquals(term.hashCode(), again.hashCode());
    assertEquals(0, Terms.KEY_ORDER.compare(term, again));
    assertEquals(term.toString(), again.toString());
    assertEquals(term, acrossWindows(input));
    return true;
  }

  /** Decodes the term after a binary that fills the first window up to the middle of the input. */
  private static Term acrossWindows(byte[] input) throws TermFormatException {
    ByteBuf in = Unpooled.buffer(TermInput.WINDOW_BYTES + input.length);
    in.writeByte(Tag.SMALL_TUPLE).writeByte(2).writeByte(Tag.BINARY);
    int filler = TermInput.WINDOW_BYTES - in.writerIndex() - Integer.BYTES - input.length / 2;
    in.writeInt(filler).writeZero(filler).writeBytes(input);
    return ((TupleTerm) new TermDecoder(TermLimits.DEFAULT).decode(in)).get(1);
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 100_000 + 500L * length;
  }
}
