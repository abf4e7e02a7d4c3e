package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedMethods;
import static org.junit.platform.commons.support.HierarchyTraversalMode.TOP_DOWN;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** Compiles and runs the examples that use the test kit. */
@Tag("slow")
class TestkitPageTest {
  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern PRINTED = Pattern.compile("System\\.out\\.println\\(.*\\); // (.*)");

  /** Other tests run beside this one, so the example prints into a list. */
  private static final String LIST =
      "$0 public static final java.util.List<Object> OUT = new java.util.ArrayList<>();";

  @ParameterizedTest
  @CsvSource({
    "testkit.md, PartitionExample",
    "testkit.md, RadioExample",
    "testkit.md, TunnelExample",
    "locks.md, LockExample",
    "slow-links.md, FullRadio"
  })
  void printsTheDocumentedOutput(String guide, String name, @TempDir Path folder) throws Exception {
    String source =
        javaBlocks(guide).stream()
            .filter(block -> block.contains("public class " + name))
            .findFirst()
            .orElseThrow();
    assertPrintsItsComments(name, source, folder);
  }

  @Test
  void theStepsOfTheTutorialPrintTheDocumentedOutput(@TempDir Path folder) throws Exception {
    List<String> blocks =
        javaBlocks("tutorial.md").stream().dropWhile(it -> !it.contains("class Tutorial")).toList();
    String steps = String.join("", blocks.subList(1, blocks.size()));
    String source = blocks.get(0).replace("// Add each step here, after the one before.", steps);
    assertPrintsItsComments("Tutorial", source, folder);
  }

  @Test
  void theJunitTestOfTheGuidePasses(@TempDir Path folder) throws Exception {
    try (URLClassLoader loader = compile("SeatsTest", javaBlocks("testkit.md").get(0), folder)) {
      Class<?> example = loader.loadClass("SeatsTest");
      List<Method> tests = findAnnotatedMethods(example, Test.class, TOP_DOWN);
      assertEquals(1, tests.size());
      ReflectionSupport.invokeMethod(tests.get(0), ReflectionSupport.newInstance(example));
    }
  }

  private static List<String> javaBlocks(String guide) throws IOException {
    String page = Files.readString(Path.of("..", "..", "docs", "guides", guide));
    return JAVA.matcher(page).results().map(block -> block.group(1)).toList();
  }

  private void assertPrintsItsComments(String name, String source, Path folder) throws Exception {
    List<String> expected = PRINTED.matcher(source).results().map(line -> line.group(1)).toList();
    String printing =
        source.replace("System.out.println", "OUT.add").replaceFirst("public class .*", LIST);
    try (URLClassLoader loader = compile(name, printing, folder)) {
      Class<?> example = loader.loadClass(name);
      example.getMethod("main", String[].class).invoke(null, (Object) new String[0]);
      assertFalse(expected.isEmpty());
      assertEquals(expected.toString(), example.getField("OUT").get(null).toString());
    }
  }

  private URLClassLoader compile(String name, String source, Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve(name + ".java"), source);
    String[] options = {"-proc:none", "-cp", System.getProperty("java.class.path"), "" + file};
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options));
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
  }
}
