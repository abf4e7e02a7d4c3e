package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Runs the guide's recipe for a cron that is set at run time. */
@Tag("full")
public class CronRecipeTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "guides", "spring-boot.md");
  private static final String EACH_SECOND = "* * * * * *";
  private static final String IMPORTS =
      """
      import dev.starling.spring.CronRecipeTest.Reports;
      import dev.starling.swarm.Swarm;
      import java.util.*;
      import java.util.concurrent.ScheduledFuture;
      import org.springframework.scheduling.TaskScheduler;
      import org.springframework.scheduling.support.CronTrigger;
      import org.springframework.stereotype.Component;
      """;

  @RegisterExtension final Contexts contexts = new Contexts();
  @TempDir Path folder;
  private final List<String> runs = new CopyOnWriteArrayList<>();

  /** The bean that the recipe calls. */
  public static class Reports {
    private final List<String> runs;

    Reports(List<String> runs) {
      this.runs = runs;
    }

    @CommanderOnly
    public void send(String report) {
      runs.add(report + " on " + CommanderGate.term().token().node());
    }
  }

  private URLClassLoader compileRecipe() throws IOException {
    String section = Files.readString(PAGE).split("### Set the cron at run time", 2)[1];
    String code = section.split("```java\n", 2)[1].split("```", 2)[0];
    Path source = Files.writeString(folder.resolve("ReportSchedules.java"), IMPORTS + code);
    String[] arguments = {"-proc:none", "-cp", System.getProperty("java.class.path"), "" + source};
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
  }

  private ConfigurableApplicationContext start(String name, Class<?> recipe) {
    return contexts.join(
        name,
        context -> {
          context.register(recipe, ThreadPoolTaskScheduler.class);
          context.registerBean(Reports.class, () -> new Reports(runs));
        });
  }

  /** Returns for each scheduled call whether it is due soon. */
  private static List<Boolean> scheduled(ConfigurableApplicationContext context) {
    var executor = context.getBean(ThreadPoolTaskScheduler.class).getScheduledThreadPoolExecutor();
    executor.purge();
    return executor.getQueue().stream()
        .map(task -> ((Delayed) task).getDelay(TimeUnit.SECONDS) < 2)
        .toList();
  }

  @Test
  void oneInstanceRunsTheJobAtTheTimesOfTheMap() throws Exception {
    try (URLClassLoader loader = compileRecipe()) {
      Class<?> recipe = loader.loadClass("ReportSchedules");
      var a = start("a", recipe);
      a.getBean(Swarm.class).map("crons", String.class, String.class).put("sales", EACH_SECOND);
      await("a runs it", () -> !runs.isEmpty());

      var b = start("b", recipe);
      Swarm swarm = b.getBean(Swarm.class);
      await("a later instance schedules it", () -> scheduled(b).equals(List.of(true)));
      runs.clear();
      await("two more times", () -> runs.size() >= 2);
      assertEquals(List.of("sales on a@127.0.0.1"), runs.stream().distinct().toList());

      SharedMap<String, String> crons = swarm.map("crons", String.class, String.class);
      crons.put("sales", "0 0 0 29 2 MON").toCompletableFuture().join();
      await("the new cron replaces the old one", () -> scheduled(a).equals(List.of(false)));
      crons.remove("sales").toCompletableFuture().join();
      await("no cron", () -> scheduled(a).isEmpty() && scheduled(b).isEmpty());

      crons.put("sales", EACH_SECOND).toCompletableFuture().join();
      a.close();
      await("b takes over", () -> runs.contains("sales on b@127.0.0.1"));
    }
  }
}
