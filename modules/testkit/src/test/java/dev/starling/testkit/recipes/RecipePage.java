package dev.starling.testkit.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.platform.commons.support.ReflectionSupport;

/** The programs of {@code docs/guides/zookeeper-and-etcd.md}, compiled as they are. */
public final class RecipePage implements AutoCloseable {
  static final String CLASS_PATH = System.getProperty("java.class.path");

  private static final Path PAGE = Path.of("..", "..", "docs", "guides", "zookeeper-and-etcd.md");
  private static final Pattern PROGRAM =
      Pattern.compile("```java\n(.*?public class (\\w+).*?)```", Pattern.DOTALL);

  final Map<String, String> sources = new LinkedHashMap<>();
  private final URLClassLoader loader;

  /** An instance of a class of the page. */
  public record Recipe(Object instance) {
    public Object call(String name, Object... arguments) {
      Method method =
          Stream.of(instance.getClass().getMethods())
              .filter(each -> each.getName().equals(name))
              .findFirst()
              .orElseThrow();
      return ReflectionSupport.invokeMethod(method, instance, arguments);
    }
  }

  public RecipePage(Path folder) throws IOException {
    this(folder.toUri().toURL());
    List<String> options = new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH));
    for (MatchResult program : PROGRAM.matcher(Files.readString(PAGE)).results().toList()) {
      sources.put(program.group(2), program.group(1));
      Path file = folder.resolve(program.group(2) + ".java");
      options.add(Files.writeString(file, program.group(1)).toString());
    }
    String[] arguments = options.toArray(String[]::new);
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
  }

  private RecipePage(URL classes) {
    loader = new URLClassLoader(new URL[] {classes}, getClass().getClassLoader());
  }

  /** Loads the programs that another process has compiled into a folder. */
  public static RecipePage compiledIn(Path folder) throws IOException {
    return new RecipePage(folder.toUri().toURL());
  }

  public Recipe create(String name, Object... arguments) {
    try {
      return new Recipe(loader.loadClass(name).getConstructors()[0].newInstance(arguments));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
