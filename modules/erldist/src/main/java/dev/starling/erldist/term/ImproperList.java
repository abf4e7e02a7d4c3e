package dev.starling.erldist.term;

import java.util.Arrays;
import java.util.List;

/** A list whose tail is not a list, such as {@code [alias | Ref]}. Has at least one element. */
public final class ImproperList implements Term {
  private final Term[] elements;
  private final Term tail;

  /**
   * Creates an improper list.
   *
   * @throws IllegalArgumentException if there are no elements, or {@code tail} is a list
   */
  public ImproperList(List<Term> elements, Term tail) {
    this(TermArrays.copyOf(elements), tail);
  }

  private ImproperList(Term[] elements, Term tail) {
    if (elements.length == 0) {
      throw new IllegalArgumentException("an improper list has at least one element");
    }
    if (tail instanceof ListTerm || tail instanceof ImproperList) {
      throw new IllegalArgumentException("the tail of an improper list must not be a list");
    }
    this.elements = elements;
    this.tail = tail;
  }

  /**
   * Returns a list that uses {@code elements} without copying. The array must not contain null, and
   * the caller must not change it afterwards.
   */
  public static ImproperList wrap(Term[] elements, Term tail) {
    return new ImproperList(elements, tail);
  }

  /** Returns an unmodifiable view of the elements, without the tail. */
  public List<Term> elements() {
    return TermArrays.view(elements);
  }

  public Term tail() {
    return tail;
  }

  public int size() {
    return elements.length;
  }

  /** Returns the element at {@code index}, counted from 0. */
  public Term get(int index) {
    return elements[index];
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ImproperList that
        && TermArrays.equal(elements, that.elements)
        && tail.equals(that.tail);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(elements) + tail.hashCode();
  }

  @Override
  public String toString() {
    return Terms.toErlang(this);
  }
}
