package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.spring.internal.locks.KeyExpression;
import dev.starling.spring.internal.locks.SwarmLockPostProcessor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.util.ClassUtils;

/** The uses of {@link SwarmLock} that only the flow of values shows to take the wrong lock. */
class WrongLocksTest {
  private static final String KEY = "'account-' + #id";

  static class Bank {
    @Nullable Bank injected;

    @SwarmLock(KEY)
    public void credit(double amount, long id) {}

    /** Kotlin compiles default arguments and lambdas to such methods. */
    static void withDefaults(Bank bank, long id) {
      bank.credit(1, id);
    }

    @SwarmLock(KEY)
    public void sameAccount(Long id, List<Double> amounts) {
      credit(amounts.isEmpty() ? 0 : amounts.get(0) / 2, id);
      amounts.forEach(amount -> credit(amount, id));
      withDefaults(this, id);
    }

    public void throughTheProxy() {
      Bank proxy = Objects.requireNonNull(injected);
      proxy.credit(hashCode(), 1);
      withDefaults(proxy, 1);
    }

    public void settle(Object ids) {}
  }

  static class OtherAccount extends Bank {
    @SwarmLock(KEY)
    public void wrong(long id, long to) {
      credit((double) id, to);
    }
  }

  static class InALoop extends Bank {
    @SwarmLock(KEY)
    public void wrong(long id) {
      for (; id < 10; id++) {
        credit(1, id);
      }
    }
  }

  static class InALambda extends Bank {
    @SwarmLock(KEY)
    public void wrong(long id, List<Long> others) {
      others.forEach(other -> credit((double) id, other));
    }
  }

  static class InOneBranch extends Bank {
    @SwarmLock(KEY)
    public void wrong(long id, long to) {
      credit(1, to > 0 ? to : id);
    }
  }

  static class BesideTheProxy extends Bank {
    public void wrong(Bank other, long[] ids, int i) {
      other.credit(1, 1);
      credit(-(double) (ids[i] << 2) * 0.5f, ids[i + 1]++ ^ (ids.length > i ? 1L : i));
    }
  }

  static class ThroughAHelper extends Bank {
    public void wrong() {
      Bank.withDefaults(this, 1);
    }
  }

  private static void check(Bank bank) {
    new SwarmLockPostProcessor(
            new DefaultListableBeanFactory(),
            () -> {
              throw new AssertionError("no call is made");
            })
        .postProcessBeforeInitialization(bank, "bank");
  }

  @Test
  void eachCallOnThisWithoutItsLockIsRefused() {
    check(new Bank());
    for (Bank bank :
        List.of(
            new OtherAccount(),
            new InALoop(),
            new InALambda(),
            new InOneBranch(),
            new BesideTheProxy(),
            new ThroughAHelper())) {
      String text =
          assertThrows(IllegalStateException.class, () -> check(bank), bank::toString).toString();
      assertTrue(text.contains("credit has @SwarmLock, but wrong calls it on this"), text);
    }
  }

  record Pair(Set<String> ids) {}

  private static String nameOf(String expression, Object key) {
    return new KeyExpression(
            expression,
            ClassUtils.getMethod(Bank.class, "settle", Object.class),
            new DefaultListableBeanFactory())
        .name(new Object[] {key});
  }

  @Test
  void aKeyWithoutAFixedOrderIsRefused() {
    Set<String> ids = Set.of("a", "b");
    for (Object key : List.of(ids, Map.of(1, 2), List.of(ids), new Pair(ids))) {
      for (String expression : List.of("#p0", "'ids-' + #p0")) {
        String text =
            assertThrows(RuntimeException.class, () -> nameOf(expression, key)).toString();
        assertTrue(text.contains("TreeSet"), text);
      }
    }
    assertEquals("ids-a,b", nameOf("'ids-' + new java.util.TreeSet(#p0)", ids));
    assertEquals("[a, b]", nameOf("#p0", List.of("a", "b")));
  }
}
