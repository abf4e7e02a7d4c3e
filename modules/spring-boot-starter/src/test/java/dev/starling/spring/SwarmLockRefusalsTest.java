package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import dev.starling.spring.internal.locks.SwarmLockPostProcessor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** The uses of {@link SwarmLock} with which an application does not start. */
@SuppressWarnings("UnnecessaryMethodReference") // They are under test.
class SwarmLockRefusalsTest {
  static class Final {
    @SwarmLock("a")
    final void run() {}
  }

  static class Private {
    @SwarmLock("a")
    @SuppressWarnings("UnusedMethod")
    private void run() {}
  }

  static class Reactive {
    @SwarmLock("a")
    Mono<String> run() {
      return Mono.empty();
    }
  }

  static class Future {
    @SwarmLock("a")
    CompletableFuture<String> run() {
      return new CompletableFuture<>();
    }
  }

  static class Misspelt {
    @SwarmLock("'order-' + #idd")
    void run(long id) {}
  }

  static class Unquoted {
    @SwarmLock("order-#id")
    void run(long id) {}
  }

  static class Template {
    @SwarmLock("order-#{#id}")
    void run(long id) {}
  }

  static class Impatient {
    @SwarmLock(value = "a", waitFor = "soon")
    void run() {}
  }

  static class Unresolved {
    @SwarmLock("${absent}")
    void run() {}
  }

  static class Base implements Consumer<Long> {
    @Override
    @SwarmLock("'order-' + #id")
    public void accept(Long id) {}
  }

  static class Direct extends Base {
    void all() {
      accept(1L);
    }
  }

  static class InLambda extends Base {
    void all(List<Long> ids) {
      ids.forEach(id -> accept(id + 1));
    }
  }

  static class ByReference extends Base {
    void all(List<Long> ids) {
      ids.forEach(this::accept);
    }
  }

  static class Inner extends Base {
    class Task implements Runnable {
      @Override
      public void run() {
        accept(1L);
      }
    }
  }

  static class OtherKey extends Base {
    @SwarmLock("all")
    void all() {
      accept(1L);
    }
  }

  static class Nightly {
    @Scheduled(cron = "0 0 3 * * *")
    @SwarmLock("export")
    void export() {}
  }

  static class Hurried {
    @Scheduled(cron = "-")
    @Scheduled(fixedRate = 1_000)
    @SwarmLock(value = "export", waitFor = "0s")
    void export() {}
  }

  static class Fine extends Base {
    @Scheduled(cron = "0 0 3 * * *")
    @CommanderOnly
    @SwarmLock("export")
    void once() {}

    @Scheduled(cron = "-")
    @SwarmLock("export")
    void never() {}

    Base injected = new Base();
    Supplier<Fine> provider = () -> this;

    void throughAField(List<Long> ids) {
      ids.forEach(injected::accept);
    }

    void throughAProvider() {
      provider.get().accept(1L);
    }

    void onALambda() {
      Consumer<Long> local = id -> {};
      local.accept(1L);
    }

    void onASibling(Direct sibling) {
      Base other = sibling;
      other.accept(1L);
    }

    void onAnother(Consumer<Long> other) {
      other.accept(1L);
    }

    @Override
    public void accept(Long id) {
      super.accept(id);
    }

    @SwarmLock("'order-' + #id")
    void withTheSameKey(Long id) {
      accept(id);
    }

    @SwarmLock("#ids.![#this + 1].get(0) + #map[name].length() + @bean.of(#a0) + T(Math).PI")
    void withAnyExpression(List<Long> ids, Map<String, String> map) {}
  }

  private static void check(Class<?> type) {
    new SwarmLockPostProcessor(
            new DefaultListableBeanFactory(),
            () -> {
              throw new AssertionError("no call is made");
            })
        .postProcessBeforeInitialization(BeanUtils.instantiateClass(type), "bean");
  }

  @Test
  void eachRefusalNamesTheMethodAndTheCause() {
    Map.ofEntries(
            Map.entry(Final.class, "run has @SwarmLock, but is final"),
            Map.entry(Nightly.class, "export has @SwarmLock, but also @Scheduled"),
            Map.entry(Hurried.class, "use @CommanderOnly"),
            Map.entry(Private.class, "is private"),
            Map.entry(Reactive.class, "after the lock is released"),
            Map.entry(Future.class, "with @Async"),
            Map.entry(Misspelt.class, "#idd, which is no parameter"),
            Map.entry(Unquoted.class, "the word order"),
            Map.entry(Template.class, "no expression"),
            Map.entry(Impatient.class, "waitFor is 'soon'"),
            Map.entry(Unresolved.class, "${absent}"),
            Map.entry(Direct.class, "accept has @SwarmLock, but all calls it on this"),
            Map.entry(InLambda.class, "all calls it on this"),
            Map.entry(ByReference.class, "all calls it on this"),
            Map.entry(Inner.class, "run calls it on this"),
            Map.entry(OtherKey.class, "all calls it on this"))
        .forEach((type, cause) -> {
          var refusal = assertThrows(IllegalStateException.class, () -> check(type), cause);
          assertTrue(refusal.toString().contains(cause), refusal::toString);
        });
  }

  @Test
  void aScheduledMethodIsToldHowToRunOnceAndHowToRunOnEachInstance() {
    String text = assertThrows(IllegalStateException.class, () -> check(Nightly.class)).toString();

    assertTrue(text.contains("to run it once, use @CommanderOnly"), text);
    assertTrue(text.contains("each instance must run it, move @Scheduled"), text);
  }

  @EnableAsync(order = 0)
  static class EarlyAsync {}

  static class Background {
    @Async
    @SwarmLock("a")
    void run() {}
  }

  @Test
  void aLockThatWouldStayOnTheCallerOfAnAsyncMethodIsRefused() {
    Exception e =
        assertThrows(
            RuntimeException.class,
            () ->
                new AnnotationConfigApplicationContext(
                        EarlyAsync.class, Background.class, SwarmLockAutoConfiguration.class)
                    .close());
    assertTrue(getMostSpecificCause(e).toString().contains("order of @EnableAsync"), e::toString);
  }

  @Test
  void callsThatMayPassTheProxyOrHoldTheLockAreAccepted() {
    assertDoesNotThrow(() -> check(Fine.class));
  }
}
