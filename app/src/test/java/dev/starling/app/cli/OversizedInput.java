package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.OptionSpec;

/** Gives input that is too large to each option that reads a file. Runs with a small heap. */
final class OversizedInput {
  private static final List<String> NODE =
      List.of("node", "--http=off", "--name=t@127.0.0.1", "--strategy=none");

  private OversizedInput() {}

  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[0]);
    Path huge = folder.resolve("huge");
    try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
      sparse.setLength(400 << 20);
    }
    Map<Path, String> causes = new LinkedHashMap<>();
    causes.put(huge, "too large");
    causes.put(folder, "is a directory");
    if (Files.exists(Path.of("/dev/zero"))) {
      causes.put(Path.of("/dev/zero"), "too large");
    }
    causes.forEach(OversizedInput::giveToEachOption);

    // These are just below the limit of a file.
    Path file = folder.resolve("large");
    for (String part : List.of("a@b\n", "--hidden ", "x")) {
      Files.writeString(file, part.repeat((1 << 20) / part.length()));
      refused(NODE, List.of("@" + file), ", line ");
      refused(NODE, List.of("--rights-file=" + file), ", line ");
    }

    System.setIn(new Blanks());
    refused(List.of("map", "put", "m", "k"), List.of("-"), "JSON");
    refused(List.of("send", "a@127.0.0.1"), List.of("-"), "JSON");
  }

  private static void giveToEachOption(Path file, String cause) {
    refused(NODE, List.of("@" + file), cause);
    for (List<String> command : List.of(NODE, List.of("nodes"))) {
      String name = command.get(0);
      List<String> options =
          Cli.commandLine(Map.of(), name)
              .getSubcommands()
              .get(name)
              .getCommandSpec()
              .options()
              .stream()
              .filter(option -> option.paramLabel().equals("FILE"))
              .map(OptionSpec::longestName)
              .toList();
      for (String option : options) {
        List<String> together =
            options.stream()
                .filter(other -> group(other).equals(group(option)))
                .map(other -> other + "=" + file)
                .toList();
        refused(command, together, cause);
      }
    }
  }

  /** The files for TLS are accepted only together. */
  private static String group(String option) {
    return option.replaceFirst("tls-.*", "");
  }

  private static void refused(List<String> command, List<String> more, String cause) {
    List<String> line = new ArrayList<>(command);
    line.addAll(more);
    if (command.equals(NODE) && more.stream().noneMatch(each -> each.startsWith("--cookie"))) {
      line.add("--cookie=oversized");
    }
    Run run = Run.of(line.toArray(String[]::new));
    List<String> errors = run.err().lines().filter(each -> !each.startsWith("starling: ")).toList();
    assertNotEquals(0, run.exitCode(), line.toString());
    assertTrue(run.err().length() < 1_000, line + ": the error is too long");
    assertEquals(1, errors.size(), run.err());
    assertTrue(errors.get(0).contains(cause), line + ": " + run.err());
  }

  /** An endless pipe. */
  @SuppressWarnings("InputStreamSlowMultibyteRead")
  private static final class Blanks extends InputStream {
    @Override
    public int read() {
      return ' ';
    }
  }
}
