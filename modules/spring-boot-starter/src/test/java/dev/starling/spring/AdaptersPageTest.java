package dev.starling.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import dev.starling.spring.internal.caches.MapFacade;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;

/** Runs the adapters of {@code docs/guides/adapters.md} in processes that lack libraries. */
@Tag("long")
class AdaptersPageTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "guides", "adapters.md");

  @Test
  void shedLockWorksWithoutSpring(@TempDir Path folder) throws Exception {
    Matcher program =
        Pattern.compile("```java\n(import .*?)```", Pattern.DOTALL).matcher(Files.readString(PAGE));
    assertTrue(program.find(), "the page has a program");
    Path source = Files.writeString(folder.resolve("Report.java"), program.group(1));
    String output = run(folder, "springframework|modules/spring-boot-starter", source.toString());
    assertEquals(1, output.lines().filter("writing the report"::equals).count(), output);
  }

  @EnableAutoConfiguration
  @EnableCaching
  static class Bare {
    @Bean
    CacheManager cacheManager() {
      return new ConcurrentMapCacheManager();
    }

    @SwarmLock("'item-' + #item")
    @Cacheable("tokens")
    public String token(int item) {
      return CurrentLock.token().toString();
    }

    public static void main(String[] arguments) {
      try (var context = SpringApplication.run(Bare.class, arguments)) {
        Bare bean = context.getBean(Bare.class);
        Cache cache = context.getBean(CacheManager.class).getCache("tokens");
        boolean cached = bean.token(1).equals(bean.token(1));
        Objects.requireNonNull(cache).evict(1);
        System.out.println("works: " + (cached && cache instanceof MapFacade));
      }
    }
  }

  @Test
  void locksAndCachesNeedNoOptionalLibrary(@TempDir Path folder) throws Exception {
    String output =
        run(
            folder,
            "spring-(tx|context-support|integration|messaging|jdbc)|caffeine|reactor|shedlock-core",
            Bare.class.getName(),
            "--starling.quorum-size=1",
            "--starling.name=bare@127.0.0.1",
            "--starling.discovery.strategies=none",
            "--starling.cache.evict-everywhere=true");
    assertTrue(output.contains("works: true"), output);
  }

  /** Returns the output of a program whose class path lacks the entries that match. */
  private static String run(Path home, String without, String... arguments) throws Exception {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(":", -1))
            .filter(Pattern.compile(without).asPredicate().negate())
            .collect(Collectors.joining(":"));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-Duser.home=" + home, "-cp", classPath)
            .redirectErrorStream(true);
    builder.command().addAll(List.of(arguments));
    builder.environment().put("HOME", home.toString());
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(Ports.free()));
    Process process = builder.start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertEquals(0, process.waitFor(), output);
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
