package dev.starling.core.outbox;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the known node that an unknown name was probably meant for. The nodes of a fleet differ in
 * a number or in a letter at the end, so such a difference is no sign of a mistake.
 */
public final class SimilarNames {
  /** A number without its leading zeros, a word, or the separator of the host. */
  private static final Pattern PART = Pattern.compile("0*(\\d+)|\\p{Lu}*\\p{Ll}+|\\p{L}+|@");

  /** Shorter words are often codes, such as "eu" and "us". */
  private static final int MIN_LETTERS = 4;

  /** Bounds the work for one name if many have the same numbers. */
  private static final int MAX_COMPARED = 256;

  /** Divided only when it is compared, because dividing a whole fleet would stall its base. */
  private static final class Name {
    private final String text;
    private @Nullable List<String> parts;

    Name(String text) {
      this.text = text;
    }

    String text() {
      return text;
    }

    List<String> parts() {
      if (parts == null) {
        parts =
            PART.matcher(text)
                .results()
                .map(part -> part.group(1) == null ? lower(part.group()) : part.group(1))
                .toList();
      }
      return parts;
    }

    List<String> numbers() {
      return parts().stream().filter(SimilarNames::isNumber).toList();
    }

    List<String> words() {
      return parts().stream().filter(part -> !isNumber(part)).toList();
    }

    List<String> withoutHost() {
      return parts().stream().takeWhile(part -> !part.equals("@")).toList();
    }
  }

  private final String self;
  private final Map<String, String> byLowerCase = new HashMap<>();
  private final Map<Integer, List<Name>> byNumbers = new HashMap<>();
  private final Map<Integer, List<Name>> byNameWithoutHost = new HashMap<>();

  public SimilarNames(String self, Collection<String> others) {
    this.self = self;
    others.forEach(this::add);
    add(self);
  }

  private void add(String node) {
    Name name = new Name(node);
    byLowerCase.put(lower(node), node);
    byNumbers.computeIfAbsent(hashOfNumbers(node), any -> new ArrayList<>(1)).add(name);
    byNameWithoutHost.computeIfAbsent(hashWithoutHost(node), any -> new ArrayList<>(1)).add(name);
  }

  /** Is equal for names with equal numbers. It skips zeros, because leading ones do not count. */
  private static int hashOfNumbers(String node) {
    int hash = 0;
    for (int i = 0; i < node.length(); i++) {
      char next = node.charAt(i);
      hash = next >= '1' && next <= '9' ? 31 * hash + next : hash;
    }
    return hash;
  }

  /** Is equal for names with equal words and numbers before the host. */
  private static int hashWithoutHost(String node) {
    int hash = 0;
    for (int i = 0; i < node.length() && node.charAt(i) != '@'; i++) {
      char next = Character.toLowerCase(node.charAt(i));
      hash = Character.isLetter(next) || (next >= '1' && next <= '9') ? 31 * hash + next : hash;
    }
    return hash;
  }

  public Optional<String> meantBy(String unknown) {
    Name name = new Name(unknown);
    return Optional.ofNullable(byLowerCase.get(lower(unknown)))
        .or(() -> withoutTypo(name))
        .or(() -> onAnotherHost(name));
  }

  private Optional<String> withoutTypo(Name name) {
    List<String> numbers = name.numbers();
    return byNumbers.getOrDefault(hashOfNumbers(name.text()), List.of()).stream()
        .limit(MAX_COMPARED)
        .filter(known -> differByTypo(name.parts(), known.parts()))
        .filter(known -> known.numbers().equals(numbers))
        .map(Name::text)
        .findFirst();
  }

  /** In many fleets, all nodes have the same name before the host. */
  private Optional<String> onAnotherHost(Name name) {
    List<Name> namesakes =
        byNameWithoutHost.getOrDefault(hashWithoutHost(name.text()), List.of()).stream()
            .filter(known -> known.withoutHost().equals(name.withoutHost()))
            .limit(2)
            .toList();
    if (namesakes.size() != 1 || namesakes.get(0).text().equals(self)) {
      return Optional.empty();
    }
    Name known = namesakes.get(0);
    boolean onlyHostsAreNumbered =
        name.withoutHost().stream().noneMatch(SimilarNames::isNumber)
            && name.words().equals(known.words());
    return onlyHostsAreNumbered ? Optional.empty() : Optional.of(known.text());
  }

  private static boolean differByTypo(List<String> a, List<String> b) {
    if (a.size() != b.size()) {
      return String.join("", a).equals(String.join("", b));
    }
    int typos = 0;
    for (int i = 0; i < a.size(); i++) {
      boolean numbered = i + 1 < a.size() && isNumber(a.get(i + 1));
      if (!a.get(i).equals(b.get(i)) && (++typos > 1 || !isTypo(a.get(i), b.get(i), numbered))) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether one letter is missing, added, wrong, or swapped with the next. */
  private static boolean isTypo(String a, String b, boolean numbered) {
    if (a.length() < b.length()) {
      return isTypo(b, a, numbered);
    }
    if (a.length() < MIN_LETTERS) {
      return false;
    }
    int at = Arrays.mismatch(a.toCharArray(), b.toCharArray());
    if (a.length() > b.length()) {
      return a.substring(at + 1).equals(b.substring(at));
    }
    if (at == a.length() - 1) {
      return numbered; // Otherwise the last letter may do the counting, as in "nodea".
    }
    boolean swapped = a.charAt(at) == b.charAt(at + 1) && a.charAt(at + 1) == b.charAt(at);
    return a.endsWith(b.substring(at + (swapped ? 2 : 1)));
  }

  private static boolean isNumber(String part) {
    return Character.isDigit(part.charAt(0));
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
