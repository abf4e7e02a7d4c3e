package dev.starling.spring.internal.support;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/** Runs an action on the thread of each transaction that begins, whichever manager it has. */
public final class TransactionWatch implements BeanPostProcessor {
  private final TransactionExecutionListener listener;

  public TransactionWatch(Runnable action) {
    listener =
        new TransactionExecutionListener() {
          @Override
          public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null) {
              action.run();
            }
          }
        };
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String beanName) {
    if (bean instanceof AbstractPlatformTransactionManager manager) {
      // The application's own collection may be immutable.
      List<TransactionExecutionListener> all =
          new ArrayList<>(manager.getTransactionExecutionListeners());
      all.add(listener);
      manager.setTransactionExecutionListeners(all);
    }
    return bean;
  }
}
