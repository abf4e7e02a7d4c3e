package dev.starling.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Spring's own handling of transactions, without a database. */
final class FakeTransactions extends AbstractPlatformTransactionManager {
  private static final long serialVersionUID = 1L;

  final transient List<String> steps = new CopyOnWriteArrayList<>();
  transient volatile Runnable atEachStep = () -> {};

  private void step(String name) {
    steps.add(name);
    atEachStep.run();
  }

  @Override
  protected Object doGetTransaction() {
    return TransactionSynchronizationManager.isActualTransactionActive();
  }

  @Override
  protected boolean isExistingTransaction(Object transaction) {
    return (Boolean) transaction;
  }

  @Override
  protected void doBegin(Object transaction, TransactionDefinition definition) {
    step("begin");
  }

  @Override
  protected void doCommit(DefaultTransactionStatus status) {
    step("commit");
  }

  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    step("rollback");
  }

  @Override
  protected void doSetRollbackOnly(DefaultTransactionStatus status) {}

  @Override
  protected Object doSuspend(Object transaction) {
    return transaction;
  }

  @Override
  protected void doResume(@Nullable Object transaction, Object suspendedResources) {}
}
