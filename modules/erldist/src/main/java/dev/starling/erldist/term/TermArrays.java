package dev.starling.erldist.term;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Operations on the arrays in which containers store their elements. */
final class TermArrays {
  private TermArrays() {}

  static Term[] copyOf(List<? extends Term> elements) {
    return checked(elements.toArray(new Term[elements.size()]));
  }

  static Term[] copyOf(Term[] elements) {
    Term[] copy = new Term[elements.length];
    System.arraycopy(elements, 0, copy, 0, copy.length);
    return checked(copy);
  }

  private static Term[] checked(Term[] elements) {
    for (Term element : elements) {
      Objects.requireNonNull(element, "an element is null");
    }
    return elements;
  }

  /** Same as {@link Arrays#equals}, but uses one stack frame less for each level of nesting. */
  static boolean equal(Term[] a, Term[] b) {
    if (a.length != b.length) {
      return false;
    }
    for (int i = 0; i < a.length; i++) {
      if (!a[i].equals(b[i])) {
        return false;
      }
    }
    return true;
  }

  static List<Term> view(Term[] elements) {
    return Collections.unmodifiableList(Arrays.asList(elements));
  }
}
