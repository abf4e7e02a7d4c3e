package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The comparisons report each kind of break, and accept additions. */
@Tag("full")
class PlantedBreaksTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class A { public void f() {} }         | class A {}                                   | has lost: void f()
          class A { public void f() {} }         | class A { void f() {} }                      | has lost: void f()
          class A { public void f() {} }         | class A { public static void f() {} }        | has lost: void f()
          class A { public void f() {} }         | class A { public final void f() {} }         | now demands no override of f()
          class A { public int n; }              | class A { public final int n = 0; }          | has lost: can assign n
          class A {}                             | final class A {}                             | has lost: can be extended
          class A {}                             | abstract class A {}                          | has lost: new()
          class A implements Cloneable {}        | class A {}                                   | has lost: is a java.lang.Cloneable
          interface A { int f(); }               | interface A { long f(); }                    | has lost: int f()
          interface A { void f(); }              | interface A { void f() throws Exception; }   | has lost: void f()
          interface A { Class<Long> f(); }       | interface A { Class<Byte> f(); }             | has lost: java.lang.Class<java.lang.Long> f()
          record A(int x) { public A() { this(0); } } | record A(int x) {}                      | has lost: new()
          record A(int x) {}                     | record A(int x, int y) {}                    | has lost: new(int)
          enum A { X, Y }                        | enum A { X }                                 | has lost: static dev.starling.A Y
          """)
  void aBreakOfTheJavaApiIsReported(String before, String after, String report) throws Exception {
    assertEquals(List.of("dev.starling.A " + report), breaks(api(before), api(after)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          interface A {}                  | interface A { default void f() {} }
          interface A { void f(); }       | interface A { default void f() {} }
          class A { public void f() {} }  | class A extends B {} class B { public void f() {} }
          record A(int x) {}              | record A(int x) { public int y() { return 0; } }
          enum A { X }                    | enum A { X; public static final A Y = X; }
          interface A {}                  | interface A { void f(int n); }
          record A(int x) {}              | record A(int x, int y) { public A(int x) { this(x, 0); } }
          enum A { X }                    | enum A { X, Y }
          sealed interface A { enum B implements A {} }| sealed interface A { enum B implements A {} enum C implements A {} }
          """)
  void anAdditionToTheJavaApiIsAccepted(String before, String after) throws Exception {
    assertEquals(List.of(), breaks(api(before), api(after)));
  }

  @Test
  void aRemovedClassIsReported() throws Exception {
    assertEquals(List.of("dev.starling.A is gone"), breaks(api("class A {}"), new Surface()));
  }

  @Test
  void aRenamedOrNewlyRequiredOptionIsReported() {
    Surface before = command(OptionSpec.builder("--a").type(String.class));

    assertEquals(
        List.of("x has lost: --a VALUE"),
        breaks(before, command(OptionSpec.builder("--b").type(String.class))));
    assertEquals(
        List.of("x now demands --a VALUE"),
        breaks(before, command(OptionSpec.builder("--a").type(String.class).required(true))));
  }

  @Test
  void aRemovedRouteIsReported() {
    assertEquals(
        List.of("/a/* has lost: PUT", "/b is gone"),
        breaks(
            Surfaces.routes("available: GET /a/{id}, PUT /a/{id}, GET /b"),
            Surfaces.routes("available: GET /a/{key}, GET /c")));
  }

  @Test
  void aRenamedMetricOrLabelIsReported() {
    assertEquals(
        List.of("starling_a has lost: kind=\"x\"", "starling_b is gone"),
        breaks(
            Surfaces.metrics("starling_a{kind=\"x\"} 1\nstarling_b 2\n"),
            Surfaces.metrics("starling_a{type=\"x\"} 1\nstarling_c 2\n")));
  }

  @Test
  void aRenamedPropertyIsReported() {
    String metadata = "{\"properties\":[{\"name\":\"starling.a\",\"type\":\"java.lang.Long\"}]}";

    assertEquals(
        List.of("starling.a is gone"),
        breaks(
            Surfaces.properties(metadata), Surfaces.properties(metadata.replace(".a\"", ".b\""))));
  }

  /** Takes the same way through the text form as the released lists. */
  private static List<String> breaks(Surface before, Surface after) {
    assertFalse(before.subjects().isEmpty());
    return after.breaksSince(Surface.parse(before.toString()));
  }

  private static Surface command(OptionSpec.Builder option) {
    return Surfaces.commands(
        new CommandLine(CommandSpec.create().name("x").addOption(option.build())));
  }

  private Surface api(String declaration) throws Exception {
    Path classes = Files.createTempDirectory(folder, "version");
    Path source = classes.resolve("A.java");
    Files.writeString(source, "package dev.starling; public " + declaration);
    String[] arguments = {"-proc:none", "-d", classes.toString(), source.toString()};
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      return new JavaApi().add(loader.loadClass("dev.starling.A")).surface();
    }
  }
}
