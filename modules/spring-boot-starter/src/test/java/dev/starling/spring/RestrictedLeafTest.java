package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;

/** An application with caches and a listener runs on a restricted leaf. */
@Tag("full")
class RestrictedLeafTest {
  @RegisterExtension final Contexts contexts = new Contexts();

  static class Cab {
    volatile String weather = "";

    @TopicListener("weather")
    public void show(String report) {
      weather = report;
    }
  }

  @Test
  void itGetsItsTopicsWithoutProblems(@TempDir Path folder) throws IOException {
    String rights =
        "starling.rights-file="
            + Files.writeString(
                folder.resolve("rights"),
                "base@* all\ntruck@* restricted subscribe:weather\nunlisted refuse");
    Swarm base = contexts.start("base", rights).getBean(Swarm.class);
    Cab cab = new Cab();
    Swarm truck =
        contexts
            .start(
                "truck",
                beans -> {
                  beans.registerBean(Cab.class, () -> cab);
                  beans.registerBean(CacheManager.class, () -> new ConcurrentMapCacheManager());
                },
                rights,
                "starling.leaf=true",
                "starling.bases=127.0.0.1:" + base.self().port())
            .getBean(Swarm.class);
    Contexts.await("the subscription", () -> base.topics().containsKey("weather"));
    var unused = base.topic("weather", String.class).publish("fog");

    Contexts.await("the report", () -> cab.weather.equals("fog"));
    assertEquals(Set.of("weather"), truck.topics().keySet());
    assertEquals(List.of(), truck.problems());
    assertEquals(0, base.counters().get("refused_by_rights"));
  }
}
