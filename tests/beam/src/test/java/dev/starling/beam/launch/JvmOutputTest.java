package dev.starling.beam.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Standard output has only what a command prints, whatever the JVM is told to log. */
class JvmOutputTest {
  /** Stands for the command line. */
  public static final class Printer {
    private Printer() {}

    public static void main(String[] arguments) {
      System.out.print("data");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup | JAVA_OPTS         | -Xlog:gc                         | err    | Using Serial
          nodes  | JAVA_OPTS         | -Xlog:gc*=info:stdout:tags       | err    | [gc     ] Using Serial
          lock   | JAVA_OPTS         | -verbose:gc                      | err    | Using Serial
          sim    | JAVA_OPTS         | -XX:+PrintGCDetails              | err    | Using Parallel
          backup | JAVA_OPTS         | -verbose:class                   | err    | java.lang.Object
          backup | JAVA_OPTS         | -XX:+PrintFlagsFinal             | err    | MaxHeapSize
          backup | JAVA_OPTS         | -Xlog:gc:file=gc.log             | gc.log | Using Serial
          backup | JAVA_OPTS         | -XX:StartFlightRecording         | err    | ''
          backup | JAVA_OPTS         | -XX:+PrintCommandLineFlags       | err    | ''
          backup | JAVA_TOOL_OPTIONS | -Xlog:gc::uptime                 | err    | Using Serial
          backup | JAVA_TOOL_OPTIONS | -Xloggc:gc.log                   | gc.log | Using Serial
          backup | JAVA_TOOL_OPTIONS | -verbose:gc                      | err    | Using Serial
          backup | _JAVA_OPTIONS     | -verbose:gc                      | err    | Using Serial
          backup | JDK_JAVA_OPTIONS  | -Xlog:gc                         | err    | Using Serial
          backup | _JAVA_OPTIONS     | -Xlog:gc                         | err    | Using Serial
          """)
  void theLogGoesElsewhere(
      String command, String variable, String given, String file, String line, @TempDir Path folder)
      throws Exception {
    ProcessBuilder launcher =
        new ProcessBuilder(
                "bash",
                "-c",
                "set -eu; . \"$0\" && launch \"$@\"",
                Path.of("../../deploy/launch.sh").toAbsolutePath().toString(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                writeJar(folder).toString(),
                "no archive",
                command)
            .directory(folder.toFile())
            .redirectOutput(folder.resolve("out").toFile())
            .redirectError(folder.resolve("err").toFile());
    launcher.environment().put(variable, given);
    Process process = launcher.start();
    try {
      assertTrue(process.waitFor(1, TimeUnit.MINUTES));
    } finally {
      process.destroyForcibly();
    }

    String log = Files.readString(folder.resolve(file));
    assertEquals("data", Files.readString(folder.resolve("out")), log);
    assertTrue(log.contains(line), log);
  }

  private static Path writeJar(Path folder) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, Printer.class.getName());
    String entry = Printer.class.getName().replace('.', '/') + ".class";
    Path jar = folder.resolve("printer.jar");
    try (OutputStream file = Files.newOutputStream(jar);
        JarOutputStream out = new JarOutputStream(file, manifest);
        InputStream code = Printer.class.getResourceAsStream("/" + entry)) {
      out.putNextEntry(new JarEntry(entry));
      code.transferTo(out);
    }
    return jar;
  }
}
