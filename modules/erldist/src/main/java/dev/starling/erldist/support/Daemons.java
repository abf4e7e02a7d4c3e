package dev.starling.erldist.support;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep the JVM alive. */
public final class Daemons {
  private Daemons() {}

  /** Returns a thread that has not started. */
  public static Thread create(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  public static Thread start(String name, Runnable work) {
    Thread thread = create(name, work);
    thread.start();
    return thread;
  }

  /** Returns a factory that gives all its threads this name. */
  public static ThreadFactory named(String name) {
    return work -> create(name, work);
  }
}
