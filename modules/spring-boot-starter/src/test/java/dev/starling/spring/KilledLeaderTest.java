package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Role;
import dev.starling.core.api.Token;
import dev.starling.shedlock.SwarmLockProvider;
import dev.starling.spring.internal.locks.RegistryLock;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** What an application can do after the leader's process is killed, before another one commands. */
@Tag("full")
class KilledLeaderTest {
  private static final String LEADER = "first@127.0.0.1";
  private static final String[] VOTERS = {
    "starling.voters=3", "starling.lease=10s", "starling.leave-timeout=2s"
  };

  @RegisterExtension final Contexts contexts = new Contexts();

  /** The instance that leads, without jobs. The argument is the port of EPMD. */
  static final class First {
    private First() {}

    public static void main(String[] arguments) throws IOException {
      String[] properties =
          Stream.concat(Stream.of(VOTERS), Stream.of("starling.epmd-port=" + arguments[0]))
              .toArray(String[]::new);
      new Contexts().start("first", properties);
      var _ = System.in.read();
    }
  }

  private static boolean connects(Swarm swarm) {
    return swarm.connect(LEADER).handle((_, why) -> why == null).toCompletableFuture().join();
  }

  private static List<Token> run(ConfigurableApplicationContext instance) {
    List<Token> runs = new ArrayList<>();
    instance.getBean(ServicesTest.Jobs.class).first(runs);
    return runs;
  }

  @Test
  void deputiesAndLocksGoOn() throws IOException {
    var shop = contexts.start("shop", VOTERS);
    Swarm swarm = shop.getBean(Swarm.class);
    Process first =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                First.class.getName(),
                shop.getEnvironment().getRequiredProperty("starling.epmd-port"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      await("they meet", () -> connects(swarm));
      await("one commands", () -> swarm.topology().commander().isPresent());
      swarm.topology().promote(LEADER, Role.COMMANDER).toCompletableFuture().join();
      await(
          "it commands",
          () -> swarm.topology().commander().map(Commander::node).equals(Optional.of(LEADER)));
      var mail = contexts.join("mail", beans -> beans.register(ServicesTest.Jobs.class), VOTERS);
      await("three vote", () -> swarm.topology().voters().seats().size() == 3);
      await("the deputy runs", () -> !run(mail).isEmpty());
      List<Token> deputy = run(mail);

      first.destroyForcibly();
      await("another leads", () -> swarm.topology().voters().whyNoCommander().contains(" leads"));
      assertLocksWork(swarm);
      assertEquals(deputy, run(mail));
      assertEquals(Optional.empty(), swarm.topology().commander());
      await("another commands", () -> swarm.topology().commander().isPresent());
      await("the job runs", () -> !run(mail).isEmpty());
    } finally {
      first.destroyForcibly();
    }
  }

  private static void assertLocksWork(Swarm swarm) {
    Lock lock = RegistryLock.of(swarm, "report");
    assertTrue(lock.tryLock());
    lock.unlock();
    Duration minute = Duration.ofMinutes(1);
    try (SwarmLockProvider provider = new SwarmLockProvider(swarm)) {
      provider
          .lock(new LockConfiguration(Instant.now(), "task", minute, minute))
          .orElseThrow()
          .unlock();
    }
  }
}
