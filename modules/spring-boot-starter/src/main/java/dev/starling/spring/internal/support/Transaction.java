package dev.starling.spring.internal.support;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** What locks and caches attach to a transaction of Spring. Usable also without spring-tx. */
public final class Transaction {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final boolean PRESENT =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronization",
          Transaction.class.getClassLoader());

  public enum Outcome {
    COMMITTED,
    ROLLED_BACK,
    /** Some changes may have been committed, and some not. */
    MIXED
  }

  /** The database may show this transaction the state of that time; see {@link EvictionClock}. */
  public final long begunAt = EvictionClock.now();

  private final List<Consumer<Outcome>> endings = new ArrayList<>();

  private Transaction() {}

  /** Returns the transaction of this thread; null if there is none. */
  public static @Nullable Transaction current() {
    return PRESENT ? Bound.current() : null;
  }

  /** Adds a check that throws to prevent the commit. */
  public void beforeCommit(Runnable check) {
    Bound.addCheck(check);
  }

  public void afterEnd(Consumer<Outcome> ending) {
    endings.add(ending);
  }

  private void end(Outcome outcome) {
    for (Consumer<Outcome> ending : endings) {
      try {
        ending.accept(outcome);
      } catch (RuntimeException e) {
        LOG.log(Level.WARNING, "cannot update a cache or a lock after a transaction", e);
      }
    }
  }

  private static final class Bound implements TransactionSynchronization {
    private final Transaction transaction = new Transaction();
    private boolean wasSuspended;
    private boolean lostPart;

    static @Nullable Transaction current() {
      if (!TransactionSynchronizationManager.isSynchronizationActive()
          || !TransactionSynchronizationManager.isActualTransactionActive()) {
        return null;
      }
      if (TransactionSynchronizationManager.getResource(Bound.class) instanceof Bound bound) {
        return bound.transaction;
      }
      Bound bound = new Bound();
      TransactionSynchronizationManager.registerSynchronization(bound);
      bound.resume();
      return bound.transaction;
    }

    static void addCheck(Runnable check) {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
              check.run();
            }
          });
    }

    /** Ends first, because other callbacks may begin a transaction without suspending this one. */
    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    /** What runs meanwhile commits by itself. */
    @Override
    public void suspend() {
      wasSuspended = true;
      TransactionSynchronizationManager.unbindResource(Bound.class);
    }

    @Override
    public void resume() {
      TransactionSynchronizationManager.bindResource(Bound.class, this);
    }

    @Override
    public void savepointRollback(Object savepoint) {
      lostPart = true;
    }

    @Override
    public void afterCompletion(int status) {
      TransactionSynchronizationManager.unbindResourceIfPossible(Bound.class);
      if (status == STATUS_COMMITTED && !lostPart) {
        transaction.end(Outcome.COMMITTED);
      } else if (status == STATUS_ROLLED_BACK && !wasSuspended) {
        transaction.end(Outcome.ROLLED_BACK);
      } else {
        transaction.end(Outcome.MIXED);
      }
    }
  }
}
