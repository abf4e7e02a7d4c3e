package dev.starling.swarm.internal.wire;

import dev.starling.core.api.BeamPid;
import dev.starling.core.api.Value;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the terms that are not values in tagged tuples. A pid becomes a {@link BeamPid}. Any other
 * term, such as a reference or a fun, becomes {@code {'$term', Bytes}} in the external format.
 * These are no subtypes of {@link Value}, so that every version can store them and pass them on.
 */
public final class OpaqueTerms {
  private static final Atom PID = Atom.of("$pid");
  private static final Atom TERM = Atom.of("$term");
  private static final Value TAG = Value.atom(TERM.name());

  private OpaqueTerms() {}

  public static BeamPid fromPid(Pid pid) {
    return BeamPid.of(pid.node().name(), pid.id(), pid.serial(), pid.creation());
  }

  public static Pid toPid(BeamPid pid) {
    return new Pid(Atom.of(pid.node()), pid.id(), pid.serial(), pid.creation());
  }

  /** Such a tuple must be wrapped itself, or it would return as another term. */
  static boolean looksWrapped(TupleTerm tuple) {
    return tuple.arity() > 0 && (tuple.get(0).equals(PID) || tuple.get(0).equals(TERM));
  }

  static Value wrap(Term term) {
    if (term instanceof Pid pid) {
      return fromPid(pid).toValue();
    }
    ByteBuf bytes = Unpooled.buffer();
    TermEncoder.encode(term, bytes);
    return Value.tuple(TAG, new Value.Bytes(ByteBufUtil.getBytes(bytes)));
  }

  /**
   * Returns the term that a tuple wraps; null if it wraps none.
   *
   * @param anyTerm false to restore only pids: who can write shared data must not be able to hand
   *     funs to its readers
   */
  static @Nullable Term restore(Value.Tuple tuple, boolean anyTerm) {
    BeamPid pid = BeamPid.in(tuple);
    if (pid != null) {
      return toPid(pid);
    }
    List<Value> parts = tuple.elements();
    if (!(anyTerm
        && parts.size() == 2
        && parts.get(0).equals(TAG)
        && parts.get(1) instanceof Value.Bytes bytes)) {
      return null;
    }
    try {
      return new TermDecoder(TermLimits.DEFAULT)
          .decode(Unpooled.wrappedBuffer(bytes.toByteArray()));
    } catch (TermFormatException e) {
      return null;
    }
  }
}
