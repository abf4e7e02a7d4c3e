package dev.starling.desugar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Serializable;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares rewritten classes with the original output of javac, which serves as the oracle. */
class DesugarTest {
  private static final String PACKAGE = "dev/starling/desugar";

  @TempDir Path folder;

  @Test
  void rewrittenClassesBehaveTheSame() throws Exception {
    copyCompiled("Samples*");
    desugar();

    assertEquals(new Samples().get(), run(Samples.class));
  }

  @Test
  void nothingIsLeftToLink() throws Exception {
    copyCompiled("Samples*");
    assertTrue(contents().toString().contains("BootstrapMethods"));

    desugar();

    contents().forEach((name, bytes) -> assertFalse(bytes.contains("BootstrapMethods"), name));
  }

  @Test
  void aSecondRunChangesNothing() throws Exception {
    copyCompiled("Samples*");
    desugar();
    Map<String, String> first = contents();

    desugar();

    assertEquals(first, contents());
  }

  @Test
  void completesAnInterruptedRun() throws Exception {
    copyCompiled("Samples*");
    desugar();
    Map<String, String> complete = contents();
    copyCompiled("Samples$Inner.class");

    desugar();

    assertEquals(complete.keySet(), contents().keySet());
    assertEquals(new Samples().get(), run(Samples.class));
  }

  @Test
  void rewritesClassesThatWereCompiledAgain() throws Exception {
    copyCompiled("Samples*");
    desugar();
    Map<String, String> first = contents();
    copyCompiled("Samples*");

    desugar();

    assertEquals(first, contents());
  }

  @Test
  void deletesTheLambdasOfRemovedClasses() throws Exception {
    copyCompiled("Samples*");
    Map<String, String> compiled = contents();
    desugar();
    for (String name : compiled.keySet()) {
      Files.delete(folder.resolve(PACKAGE).resolve(name));
    }

    desugar();

    assertEquals(Map.of(), contents());
  }

  @Test
  void serializableLambdasStayAsTheyAre() throws Exception {
    copyCompiled("DesugarTest$WithSerializableLambda.class");
    copyCompiled("DesugarTest.class");
    desugar();

    assertTrue(run(WithSerializableLambda.class) instanceof Serializable);
  }

  @Test
  void refusesAMissingFolder() {
    String missing = folder.resolve("missing").toString();

    var e = assertThrows(IllegalArgumentException.class, () -> Desugar.main(missing));

    assertEquals(
        "expected one folder with compiled classes, got [" + missing + "]", e.getMessage());
  }

  public static final class WithSerializableLambda implements Supplier<Runnable> {
    @Override
    public Runnable get() {
      return (Runnable & Serializable) () -> {};
    }
  }

  private void desugar() throws IOException {
    Desugar.main(folder.toString());
  }

  private void copyCompiled(String glob) throws Exception {
    Path source = Path.of(Samples.class.getResource("Samples.class").toURI()).getParent();
    Path target = Files.createDirectories(folder.resolve(PACKAGE));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(source, glob)) {
      for (Path file : files) {
        Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /** Returns the bytes of the class files as text, by file name. */
  private Map<String, String> contents() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.resolve(PACKAGE))) {
      for (Path file : files) {
        contents.put(file.getFileName().toString(), Files.readString(file, ISO_8859_1));
      }
    }
    return contents;
  }

  /** Runs the class of that name in the folder. */
  private Object run(Class<? extends Supplier<?>> type) throws Exception {
    URL[] path = {folder.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
      return ((Supplier<?>) loader.loadClass(type.getName()).getConstructor().newInstance()).get();
    }
  }
}
