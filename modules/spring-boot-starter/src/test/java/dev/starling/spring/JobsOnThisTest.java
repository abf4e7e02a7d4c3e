package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.spring.internal.jobs.CommanderOnlyPostProcessor;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.scheduling.annotation.Scheduled;

/** Calls of a {@link CommanderOnly} method by its own bean, which pass no proxy. */
@SuppressWarnings("UnnecessaryMethodReference") // They are under test.
class JobsOnThisTest {
  static class Invoices {
    @CommanderOnly
    void send(int count) {}
  }

  static class Direct extends Invoices {
    @Scheduled(fixedRate = 1_000)
    void tick() {
      send(1);
    }
  }

  static class ByReference extends Invoices {
    void tick() {
      List.of(1).forEach(this::send);
    }
  }

  static class BesideTheProxy extends Invoices {
    void tick(Invoices other) {
      other.send(1);
      send(2);
    }
  }

  static class SharedHelper extends Invoices {
    @CommanderOnly
    void job() {
      tick();
    }

    void anywhere() {
      tick();
    }

    private void tick() {
      send(1);
    }
  }

  static class Fine extends Invoices {
    Invoices injected = new Invoices();

    void throughTheProxy() {
      injected.send(1);
    }

    @CommanderOnly
    void job() {
      List.of(1).forEach(count -> send(count + 1));
      helper(2);
    }

    private void helper(int count) {
      send(count);
      if (count > 0) {
        helper(count - 1);
      }
    }
  }

  private static void check(Invoices bean) {
    new CommanderOnlyPostProcessor(
            new DefaultListableBeanFactory()
                .getBeanProvider(CommanderOnlyPostProcessor.Guard.class))
        .postProcessBeforeInitialization(bean, "invoices");
  }

  @Test
  void aCallThatWouldRunOnEachInstanceIsRefused() {
    for (Invoices bean :
        List.of(new Direct(), new ByReference(), new BesideTheProxy(), new SharedHelper())) {
      String text =
          assertThrows(IllegalStateException.class, () -> check(bean), bean::toString).toString();
      assertTrue(text.contains("send has @CommanderOnly, but tick calls it on this"), text);
    }
  }

  @Test
  void callsFromJobsAndThroughTheProxyAreAccepted() {
    assertDoesNotThrow(() -> check(new Fine()));
  }
}
