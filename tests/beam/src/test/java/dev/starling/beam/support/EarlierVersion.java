package dev.starling.beam.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.starling.app.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/**
 * The command line of an earlier version: the jar in the system property {@code starling.previous},
 * or else a copy of this version without its latest feature.
 */
public final class EarlierVersion {
  private static final Path SOURCES =
      Path.of("..", "..", "modules/core/src/main/java/dev/starling/core");
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String PREVIOUS = System.getProperty("starling.previous");

  private EarlierVersion() {}

  /**
   * Returns the arguments of {@code java} that run it.
   *
   * @param directory for changed classes
   */
  public static List<String> arguments(Path directory) throws IOException {
    return PREVIOUS == null
        ? List.of("-cp", withoutLatestFeatures(directory) + ":" + CLASS_PATH, Main.class.getName())
        : List.of("-jar", PREVIOUS);
  }

  /**
   * Such a node does not announce {@code EXPIRY} and {@code PACKED}, and neither sends nor accepts
   * their messages.
   */
  private static Path withoutLatestFeatures(Path directory) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", CLASS_PATH, "-d", directory + ""));
    arguments.add(
        changed(
            directory,
            "message/Feature.java",
            "Arrays.stream(values())",
            "Arrays.stream(values()).filter(feature -> feature != EXPIRY && feature != PACKED)"));
    arguments.add(
        changed(
            directory,
            "session/Session.java",
            "features != null && !supports(feature)",
            "(feature == Feature.EXPIRY || (features != null && !supports(feature)))"));
    arguments.add(
        changed(
            directory,
            "message/OverlayMessage.java",
            "check.stamp(\"stamp\", life.stamp());",
            "check.range(\"unknown\", 0, 1, 1);",
            "check.delta(delta);",
            "check.range(\"packed\", packed ? 0 : 1, 1, 1);"));
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new)));
    return directory;
  }

  /**
   * Copies a source file with changes.
   *
   * @param replacements alternating texts and what replaces them
   */
  private static String changed(Path directory, String file, String... replacements)
      throws IOException {
    String source = Files.readString(SOURCES.resolve(file));
    for (int i = 0; i < replacements.length; i += 2) {
      String changed = source.replace(replacements[i], replacements[i + 1]);
      assertNotEquals(source, changed, "adapt the change of " + file);
      source = changed;
    }
    return Files.writeString(directory.resolve(Path.of(file).getFileName()), source).toString();
  }
}
