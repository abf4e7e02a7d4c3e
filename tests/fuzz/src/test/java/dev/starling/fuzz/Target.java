package dev.starling.fuzz;

import java.util.List;

/** A parser, with the rules that it must keep for any input. */
public interface Target {
  /** Returns valid inputs. Each call returns the same ones. */
  List<byte[]> seeds() throws Exception;

  /**
   * Parses an input, and throws if the parser breaks a rule. The documented error breaks none.
   *
   * @return whether the parser has accepted the input
   */
  boolean check(byte[] input) throws Exception;

  /** Returns how many bytes {@link #check} may allocate for an input of the given length. */
  long maxAllocatedBytes(int length);
}
