package dev.starling.benchmarks.links;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The arguments of {@code benchmarks/links/run}. */
record Options(
    Set<Row> rows,
    List<Profile> links,
    Set<Contender> contenders,
    int samples,
    int parallel,
    boolean quick) {
  static final String USAGE =
      """
      usage: benchmarks/links/run [OPTION...]
             benchmarks/links/run simulated radio|mobile|sizes|bases [--quick]
        --rows A,B        of %s
        --links A,B       of %s
        --recordings DIR  adds a link for each NAME.up.gz in the folder
        --contenders A,B  of %s
        --samples N       for each figure; default: 5
        --parallel N      samples that run side by side; default: 15
        --quick           one sample with short times, which only checks that the rows run
      """
          .formatted(words(Row.class), names(Profile.BUILT_IN), words(Contender.class));

  /** Where the script was called; the benchmark itself runs in the folder of its logs. */
  private static final Path CALLER = Path.of(System.getProperty("links.caller", ""));

  /** Throws an {@link IllegalArgumentException} that names a wrong argument. */
  static Options parse(List<String> arguments) {
    Set<Row> rows = EnumSet.allOf(Row.class);
    List<Profile> known = new ArrayList<>(Profile.BUILT_IN);
    String links = null;
    Set<Contender> contenders = EnumSet.allOf(Contender.class);
    boolean quick = arguments.contains("--quick");
    int samples = quick ? 1 : 5;
    int parallel = 15;
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String option = rest.next();
      switch (option) {
        case "--rows" -> rows = chosen(Row.class, value(option, rest));
        case "--links" -> links = value(option, rest);
        case "--recordings" -> known.addAll(Recording.linksIn(CALLER.resolve(value(option, rest))));
        case "--contenders" -> contenders = chosen(Contender.class, value(option, rest));
        case "--samples" -> samples = count(option, value(option, rest));
        case "--parallel" -> parallel = count(option, value(option, rest));
        case "--quick" -> {}
        default -> throw new IllegalArgumentException("there is no option " + option);
      }
    }
    if (known.stream().map(Profile::name).distinct().count() < known.size()) {
      throw new IllegalArgumentException("two links have the same name: " + names(known));
    }
    return new Options(
        rows, links == null ? known : named(known, links), contenders, samples, parallel, quick);
  }

  private static List<Profile> named(List<Profile> known, String list) {
    List<String> words = List.of(list.split(",", -1));
    for (String word : words) {
      if (known.stream().noneMatch(link -> link.name().equals(word))) {
        throw new IllegalArgumentException(word + " is none of " + names(known));
      }
    }
    return known.stream().filter(link -> words.contains(link.name())).toList();
  }

  private static String names(List<Profile> links) {
    return links.stream().map(Profile::name).collect(Collectors.joining(", "));
  }

  private static String value(String option, Iterator<String> rest) {
    if (!rest.hasNext()) {
      throw new IllegalArgumentException(option + " needs a value");
    }
    return rest.next();
  }

  private static int count(String option, String text) {
    if (!text.matches("[1-9][0-9]?")) {
      throw new IllegalArgumentException(option + " must be from 1 to 99, not " + text);
    }
    return Integer.parseInt(text);
  }

  private static <E extends Enum<E>> Set<E> chosen(Class<E> type, String list) {
    Set<E> chosen = EnumSet.noneOf(type);
    for (String word : list.split(",", -1)) {
      chosen.add(
          Arrays.stream(type.getEnumConstants())
              .filter(constant -> Main.word(constant).equals(word))
              .findAny()
              .orElseThrow(
                  () -> new IllegalArgumentException(word + " is none of " + words(type))));
    }
    return chosen;
  }

  private static String words(Class<? extends Enum<?>> type) {
    return Arrays.stream(type.getEnumConstants()).map(Main::word).collect(Collectors.joining(", "));
  }
}
