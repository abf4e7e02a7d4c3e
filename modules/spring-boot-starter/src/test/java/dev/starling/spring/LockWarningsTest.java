package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.spring.internal.locks.KeyExpression;
import dev.starling.spring.internal.locks.SwarmLockPostProcessor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.util.ClassUtils;

/** The uses of {@link SwarmLock} with which an application starts, but is warned. */
class LockWarningsTest {
  private static final String KEY = "'account-' + #id";

  @RegisterExtension final Warnings warnings = new Warnings();

  static class Bank {
    @Nullable Bank injected;

    @SwarmLock(KEY)
    public void credit(double amount, long id) {}

    @SwarmLock(KEY)
    public void wrongAccount(long id, long to) {
      credit((double) id, to);
    }

    @SwarmLock(KEY)
    public void wrongInALoop(long id) {
      for (; id < 10; id++) {
        credit(1, id);
      }
    }

    @SwarmLock(KEY)
    public void wrongInALambda(long id, List<Long> others) {
      others.forEach(other -> credit((double) id, other));
    }

    @SwarmLock(KEY)
    public void wrongInOneBranch(long id, long to) {
      credit(1, to > 0 ? to : id);
    }

    public void wrongBesideTheProxy(Bank other, long[] ids, int i) {
      other.credit(1, 1);
      credit(-(double) (ids[i] << 2) * 0.5f, ids[i + 1]++ ^ (ids.length > i ? 1L : i));
    }

    /** Kotlin compiles default arguments and lambdas to such methods. */
    static void withDefaults(Bank bank, long id) {
      bank.credit(1, id);
    }

    public void wrongThroughAHelper() {
      withDefaults(this, 1);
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

  @Test
  void eachCallOnThisWithoutItsLockIsNamed() {
    new SwarmLockPostProcessor(
            new DefaultListableBeanFactory(),
            () -> {
              throw new AssertionError("no call is made");
            })
        .postProcessBeforeInitialization(new Bank(), "bank");
    assertEquals(
        List.of(
            "wrongAccount",
            "wrongInALoop",
            "wrongInALambda",
            "wrongInOneBranch",
            "wrongBesideTheProxy",
            "wrongThroughAHelper"),
        warnings.with("Bank.credit has").stream()
            .map(text -> text.replaceAll(".*but (\\w+) calls.*", "$1"))
            .toList());
  }

  record Pair(Set<String> ids) {}

  private int warningsFor(String expression, Object key) {
    int before = warnings.with("Bank.settle").size();
    var parsed =
        new KeyExpression(
            expression,
            ClassUtils.getMethod(Bank.class, "settle", Object.class),
            new DefaultListableBeanFactory());
    assertEquals(parsed.name(new Object[] {key}), parsed.name(new Object[] {key}));
    return warnings.with("Bank.settle").size() - before;
  }

  @Test
  void aKeyWithoutAFixedOrderIsNamedOnce() {
    Set<String> ids = Set.of("a", "b");
    for (Object key : List.of(ids, Map.of(1, 2), List.of(ids), new Pair(ids))) {
      assertEquals(1, warningsFor("#p0", key), key::toString);
      assertEquals(1, warningsFor("'ids-' + #p0", key), key::toString);
    }
    assertEquals(0, warningsFor("'ids-' + new java.util.TreeSet(#p0)", ids));
    assertEquals(0, warningsFor("#p0", List.of("a", "b")));
  }
}
