package dev.starling.crdt;

/** A key or value that knows how much memory it takes, so that a {@link CausalStore} can add up. */
public interface Sized {
  /** Returns the approximate size on the heap, in bytes. Always the same for the same object. */
  long heapBytes();

  /** Returns the size of a key or value; 0 if it does not know it. */
  static long of(Object object) {
    return object instanceof Sized sized ? sized.heapBytes() : 0;
  }
}
