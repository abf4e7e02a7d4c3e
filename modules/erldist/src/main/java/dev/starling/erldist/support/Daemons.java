package dev.starling.erldist.support;

import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates threads that do not keep the JVM alive. They inherit no thread-locals, such as the user
 * of the request that happens to need a thread.
 */
public final class Daemons {
  private Daemons() {}

  /** Returns a thread that has not started, with the context class loader of the present one. */
  public static Thread create(String name, Runnable work) {
    return named(name).newThread(work);
  }

  public static Thread start(String name, Runnable work) {
    Thread thread = create(name, work);
    thread.start();
    return thread;
  }

  /** Returns a factory whose threads have this name, and the present context class loader. */
  public static ThreadFactory named(String name) {
    return named(name, Thread.currentThread().getContextClassLoader());
  }

  /** Returns a factory for a static pool, which must not keep the loader of its first user. */
  public static ThreadFactory shared(String name) {
    return named(name, Daemons.class.getClassLoader());
  }

  private static ThreadFactory named(String name, @Nullable ClassLoader loader) {
    return factory(Thread.ofPlatform().name(name).daemon(), loader);
  }

  /** Returns a factory of virtual threads with this name, and the present context class loader. */
  public static ThreadFactory virtual(String name) {
    return factory(Thread.ofVirtual().name(name), Thread.currentThread().getContextClassLoader());
  }

  private static ThreadFactory factory(Thread.Builder builder, @Nullable ClassLoader loader) {
    ThreadFactory threads = builder.inheritInheritableThreadLocals(false).factory();
    return work -> {
      Thread thread = threads.newThread(work);
      thread.setContextClassLoader(loader);
      return thread;
    };
  }
}
