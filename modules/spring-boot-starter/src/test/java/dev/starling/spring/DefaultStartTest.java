package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.shedlock.SwarmLockProvider;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.integration.support.locks.LockRegistry;

@Tag("slow")
class DefaultStartTest {
  private static final String NO_QUORUM = "starling.quorum-size=";

  @RegisterExtension final Contexts contexts = new Contexts();
  @RegisterExtension final Warnings warnings = new Warnings();

  static class Job {
    @CommanderOnly
    void run() {}
  }

  static class Locked {
    @SwarmLock("a")
    Token run() {
      return CurrentLock.token();
    }
  }

  record ShedLockUser(LockProvider locks) {}

  record RegistryUser(LockRegistry<?> locks) {}

  record Reader(long seen) {}

  static class Members {
    final List<String> met = new CopyOnWriteArrayList<>();

    @EventListener
    void up(SwarmEvent.NodeUp event) {
      met.add(event.node());
    }
  }

  @Test
  void beansFindTheDataAndHearOfTheMembers() {
    contexts
        .start("a", NO_QUORUM)
        .getBean(Swarm.class)
        .counter("c")
        .add(5)
        .toCompletableFuture()
        .join();
    var b =
        contexts.join(
            "b",
            context -> {
              context.register(Members.class);
              context.registerBean(
                  Reader.class,
                  () -> new Reader(context.getBean(Swarm.class).counter("c").value()));
            },
            NO_QUORUM);
    assertEquals(5, b.getBean(Reader.class).seen());
    Contexts.await(
        "the event of the start",
        () -> b.getBean(Members.class).met.equals(List.of("a@127.0.0.1")));
  }

  private static Consumer<AnnotationConfigApplicationContext> with(Class<?> bean) {
    return context -> context.register(bean, SwarmLockAutoConfiguration.class);
  }

  @ParameterizedTest
  @ValueSource(classes = {Locked.class, ShedLockUser.class, RegistryUser.class})
  void locksWithAFixedQuorumEndTheStartButJobsDoNot(Class<?> bean) {
    String fixed = "starling.quorum-size=2";
    RuntimeException failure =
        assertThrows(RuntimeException.class, () -> contexts.start("a", with(bean), fixed));
    String text = NestedExceptionUtils.getMostSpecificCause(failure).toString();
    assertTrue(text.contains("Set starling.voters in its place"), text);

    assertTrue(contexts.start("a", with(Job.class), fixed).isRunning());
  }

  @ParameterizedTest
  @ValueSource(classes = {Job.class, Locked.class, ShedLockUser.class, RegistryUser.class})
  void jobsAndLocksWithoutAQuorumEndTheStartAndNameTheProperties(Class<?> bean) {
    RuntimeException failure =
        assertThrows(RuntimeException.class, () -> contexts.start("a", with(bean), NO_QUORUM));
    String text = NestedExceptionUtils.getMostSpecificCause(failure).toString();
    assertTrue(text.matches(".*starling.voters.*starling.quorum-size=1.*"), text);

    assertTrue(contexts.start("a", with(bean), "starling.voters=3").isRunning());
    assertTrue(contexts.start("b", with(bean), NO_QUORUM, "starling.enabled=false").isRunning());
  }

  @ParameterizedTest
  @ValueSource(strings = {"starling.leaf=true", "starling.role=observer"})
  void leavesAndObserversUseTheVotersOfOthers(String kind) {
    assertTrue(contexts.start("alone", with(Locked.class), NO_QUORUM, kind).isRunning());
    contexts.close();
    contexts.start("base", "starling.voters=2");
    contexts.join("second", context -> {}, "starling.voters=2", "starling.discovery-grace=1s");
    var joined = contexts.join("truck", with(ShedLockUser.class), NO_QUORUM, kind);
    Duration hour = Duration.ofHours(1);
    LockConfiguration lock = new LockConfiguration(Instant.now(), "a", hour, Duration.ZERO);
    assertTrue(joined.getBean(LockProvider.class).lock(lock).isPresent());
  }

  @Test
  void shedLockWithoutSpringIsRefusedWhenItsProviderIsCreated() {
    Swarm swarm = contexts.start("a", with(Members.class), NO_QUORUM).getBean(Swarm.class);
    Exception e = assertThrows(IllegalStateException.class, () -> new SwarmLockProvider(swarm));
    assertTrue(e.toString().contains("ShedLock needs a quorum"), e::toString);
  }

  @Test
  void theConfigurationOfTheNodeAloneTakesTheLocksOfMethods() {
    var context = contexts.start("a", all -> all.register(Locked.class));
    assertEquals("a@127.0.0.1", context.getBean(Locked.class).run().node());
  }

  @Test
  void strictOnlyAsksForAnAudit() {
    contexts.start("audited", "starling.strict=true");
    warnings.await("checklist");
  }
}
