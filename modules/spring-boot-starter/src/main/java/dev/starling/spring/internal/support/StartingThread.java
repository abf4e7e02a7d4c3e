package dev.starling.spring.internal.support;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.context.support.AbstractApplicationContext;

/** Recognizes the thread that starts an application by its stack. */
public final class StartingThread {
  private StartingThread() {}

  /** Returns whether the current thread is starting an application. */
  public static boolean isCurrent() {
    List<String> starters =
        List.of(
            SpringApplication.class.getName() + ".run",
            AbstractApplicationContext.class.getName() + ".refresh");
    return StackWalker.getInstance()
        .walk(all ->
            all.anyMatch(
                each -> starters.contains(each.getClassName() + "." + each.getMethodName())));
  }
}
