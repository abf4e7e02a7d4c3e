package dev.starling.simulator;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A change of one source file of {@code core}, compiled into a copy while a test runs. The files of
 * the project and the classes of the running test stay as they are.
 *
 * @param file below the package {@code dev.starling.core}, without {@code .java}
 * @param snippet must occur exactly once; each space matches any white space
 * @param replacement Java code
 */
record Patch(String file, String snippet, String replacement) {
  private static final int MAX_SEEDS = 1_500;
  private static final Path SOURCES = Path.of("../../modules/core/src/main/java/dev/starling/core");

  /**
   * Returns a class loader with its own copy of all classes that use the core, in which the patched
   * classes replace the original ones.
   *
   * @param directory an empty directory for the patched sources and classes
   * @throws AssertionError if a snippet does not occur exactly once, or a patched file does not
   *     compile
   */
  static URLClassLoader load(List<Patch> patches, Path directory) throws IOException {
    String classPath = System.getProperty("java.class.path");
    Path classes = Files.createDirectory(directory.resolve("classes"));
    List<String> arguments =
        new ArrayList<>(
            List.of("-proc:none", "-nowarn", "-d", classes.toString(), "-cp", classPath));
    for (Map.Entry<String, String> source : sources(patches).entrySet()) {
      Path file = directory.resolve(source.getKey() + ".java");
      Files.createDirectories(file.getParent());
      arguments.add(Files.writeString(file, source.getValue()).toString());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, arguments.toArray(String[]::new));
    if (status != 0) {
      throw new AssertionError(
          "a patched file does not compile: " + errors.toString(StandardCharsets.UTF_8));
    }
    List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
    for (String entry : classPath.split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), new SharedClasses());
  }

  /**
   * Returns the patched sources by their files.
   *
   * @throws AssertionError if a snippet does not occur exactly once
   */
  static Map<String, String> sources(List<Patch> patches) throws IOException {
    Map<String, String> sources = new LinkedHashMap<>();
    for (Patch patch : patches) {
      String source = sources.get(patch.file);
      sources.put(
          patch.file,
          patch.apply(
              source == null ? Files.readString(SOURCES.resolve(patch.file + ".java")) : source));
    }
    return sources;
  }

  /**
   * Runs seeds on the patched core until one finds the bug.
   *
   * @param bug as a function, runs the scenario of a seed and returns the violation, or null
   */
  <B extends Enum<B> & LongFunction<@Nullable String>> void assertFound(
      B bug, int firstSeed, Path directory) throws IOException, ClassNotFoundException {
    try (URLClassLoader patched = load(List.of(this), directory)) {
      List<B> all = List.of(bug.getDeclaringClass().getEnumConstants());
      @SuppressWarnings("unchecked")
      LongFunction<@Nullable String> copy =
          (LongFunction<@Nullable String>)
              patched.loadClass(bug.getDeclaringClass().getName())
                  .getEnumConstants()[all.indexOf(bug)];
      assertFound(bug, firstSeed, copy);
    }
  }

  /** Runs seeds until one shows a violation, which {@code problem} returns. */
  static void assertFound(Enum<?> bug, int firstSeed, LongFunction<@Nullable String> problem) {
    for (int seed = firstSeed; seed < MAX_SEEDS; seed++) {
      String found = problem.apply(seed);
      if (found != null) {
        System.out.printf("planted bug %s: found by seed %d: %.160s%n", bug, seed, found);
        return;
      }
    }
    throw new AssertionError(bug + " was not found by " + MAX_SEEDS + " seeds");
  }

  /** The classes of this test that know nothing of the core. Copies of them would start cold. */
  private static final class SharedClasses extends ClassLoader {
    private static final Pattern COPIED =
        Pattern.compile("dev\\.starling\\.(core|swarm|testkit|simulator)\\..*");

    SharedClasses() {
      super(Patch.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (COPIED.matcher(name).matches()) {
        throw new ClassNotFoundException(name);
      }
      return super.loadClass(name, resolve);
    }
  }

  private String apply(String source) {
    Pattern pattern =
        Pattern.compile(
            Arrays.stream(snippet.split(" "))
                .map(Pattern::quote)
                .collect(Collectors.joining("\\s+")));
    List<MatchResult> found = pattern.matcher(source).results().toList();
    if (found.size() != 1) {
      throw new AssertionError(
          "adapt the planted bug to " + file + ": found " + found.size() + " times: " + snippet);
    }
    MatchResult match = found.get(0);
    return source.substring(0, match.start()) + replacement + source.substring(match.end());
  }
}
