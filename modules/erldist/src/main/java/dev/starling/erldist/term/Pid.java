package dev.starling.erldist.term;

/** A process identifier: 32-bit id, serial and creation, unsigned. */
public record Pid(Atom node, long id, long serial, long creation) implements Term, Comparable<Pid> {
  public Pid {
    UnsignedInts.checkUnsigned("id", id);
    UnsignedInts.checkUnsigned("serial", serial);
    UnsignedInts.checkUnsigned("creation", creation);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Pid that
        && id == that.id
        && serial == that.serial
        && creation == that.creation
        && node.equals(that.node);
  }

  @Override
  public int hashCode() {
    return UnsignedInts.hash(
        UnsignedInts.hash(UnsignedInts.hash(node.hashCode(), id), serial), creation);
  }

  /**
   * Compares in the order of map keys. {@link java.util.HashMap} uses this order for keys with
   * equal hash codes, which a peer could choose on purpose.
   */
  @Override
  public int compareTo(Pid that) {
    return TermOrder.compare(this, that);
  }

  @Override
  public String toString() {
    return Terms.toErlang(this);
  }
}
