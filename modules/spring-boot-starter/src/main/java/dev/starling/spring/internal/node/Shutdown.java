package dev.starling.spring.internal.node;

/** The values of {@code starling.shutdown}; see {@link ShutdownOrder}. */
public enum Shutdown {
  BEFORE_TASKS,
  AFTER_TASKS,
  AFTER_BEANS
}
