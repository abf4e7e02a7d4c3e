package dev.starling.erldist.term;

/**
 * A fun with an environment. Stores the encoded bytes, tag included, so that the fun can be sent
 * back. Two funs are equal if these bytes are equal. Erlang also considers funs equal that differ
 * only in the process that created them or in how the sender encoded their atoms.
 */
public record OpaqueFun(BinaryTerm encoded) implements Term {
  @Override
  public String toString() {
    return Terms.toErlang(this);
  }
}
