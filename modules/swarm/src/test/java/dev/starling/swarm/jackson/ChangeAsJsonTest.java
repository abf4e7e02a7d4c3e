package dev.starling.swarm.jackson;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Programs pass changes on as JSON, to readers that refuse unknown fields. */
class ChangeAsJsonTest {
  private final JsonMapper mapper =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  @Test
  void theJsonHasOnlyTheComponents() {
    assertEquals(
        "{\"key\":\"k\",\"before\":1,\"after\":null}",
        mapper.writeValueAsString(new SharedMap.Change<>("k", 1, null)));
  }

  @Test
  void aFurtherFieldForTheRemovalIsRead() {
    String json = "{\"key\":\"k\",\"before\":1,\"after\":2,\"removal\":false}";
    assertEquals(new SharedMap.Change<>("k", 1, 2), mapper.readValue(json, SharedMap.Change.class));
  }

  @Test
  @Tag("slow")
  void aProgramWithoutJacksonCompilesWithoutWarningsAndRuns(@TempDir Path folder) throws Exception {
    Path source = folder.resolve("Program.java");
    Files.writeString(
        source,
        """
        import dev.starling.swarm.SharedMap;
        class Program implements java.util.function.IntSupplier {
          public int getAsInt() {
            try {
              return SharedMap.Change.class.getMethod("isRemoval").getAnnotations().length
                  + (new SharedMap.Change<String, String>("k", "old", null).isRemoval() ? 7 : 0);
            } catch (NoSuchMethodException e) {
              throw new IllegalStateException(e);
            }
          }
        }
        """);
    URL[] path = {
      folder.toUri().toURL(),
      location(SharedMap.class),
      location(Value.class),
      location(Nullable.class)
    };
    String classPath =
        Arrays.stream(path).map(URL::getPath).collect(Collectors.joining(File.pathSeparator));
    String[] arguments = {
      "-Xlint:all", "-Werror", "-proc:none", "-cp", classPath, source.toString()
    };
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
      var constructor = loader.loadClass("Program").getDeclaredConstructor();
      constructor.setAccessible(true);
      assertEquals(7, ((IntSupplier) constructor.newInstance()).getAsInt());
    }
  }

  private static URL location(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }
}
