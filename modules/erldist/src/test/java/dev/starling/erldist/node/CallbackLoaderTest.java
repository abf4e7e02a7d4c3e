package dev.starling.erldist.node;

import static org.junit.jupiter.api.Assertions.assertSame;

import dev.starling.erldist.connection.contract.Cookie;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** Applications that share this library do not get each other's class loaders. */
class CallbackLoaderTest {
  @Test
  void callbacksHaveTheLoaderOfTheirOwnBuilder() throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    for (int i = 0; i < 2; i++) {
      try (URLClassLoader application = new URLClassLoader(new URL[0], before)) {
        thread.setContextClassLoader(application);
        Executor callbacks = ErlNode.builder("a@127.0.0.1", Cookie.of("x")).callbackExecutor;
        thread.setContextClassLoader(before);
        assertSame(
            application,
            CompletableFuture.supplyAsync(
                    () -> Thread.currentThread().getContextClassLoader(), callbacks)
                .get());
      } finally {
        thread.setContextClassLoader(before);
      }
    }
  }
}
