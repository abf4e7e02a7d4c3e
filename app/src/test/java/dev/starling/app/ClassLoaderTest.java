package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.support.Ports;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A container can unload an application that has closed its nodes. */
@Tag("full")
class ClassLoaderTest {
  /** Needs a new JVM, since threads of the JDK hold the class loader of their first user. */
  @Test
  void aClosedNodeHoldsNoClassLoader(@TempDir Path folder) throws Exception {
    PrivateAuthority authority = PrivateAuthority.open(folder);
    for (String node : List.of(ReloadedApplication.A, ReloadedApplication.B)) {
      authority.issue(node, List.of(), Duration.ofDays(100));
    }
    Path log = folder.resolve("log");
    Process container =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
                "-cp",
                System.getProperty("java.class.path"),
                Container.class.getName(),
                folder.toString(),
                Integer.toString(Ports.free()))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(container.waitFor(5, TimeUnit.MINUTES));
      assertEquals(0, container.exitValue(), Files.readString(log));
    } finally {
      container.destroyForcibly();
    }
  }

  /** Runs applications on its main thread, each with its own copy of all libraries. */
  public static final class Container {
    private Container() {}

    public static void main(String[] arguments) throws Exception {
      Path folder = Path.of(arguments[0]);
      int epmdPort = Integer.parseInt(arguments[1]);
      awaitUnloaded("the control", deploy(application -> {}));
      ThrowingAction run =
          application ->
              application.getMethod("run", Path.class, int.class).invoke(null, folder, epmdPort);
      awaitUnloaded("the application", deploy(run));
      assertNull(System.getProperty("io.netty.jfr.enabled"));
    }

    private interface ThrowingAction {
      void accept(Class<?> application) throws Exception;
    }

    private static WeakReference<ClassLoader> deploy(ThrowingAction action) throws Exception {
      List<URL> jars = new ArrayList<>();
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        jars.add(Path.of(entry).toUri().toURL());
      }
      try (var loader =
          new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
        Thread.currentThread().setContextClassLoader(loader);
        action.accept(loader.loadClass(ReloadedApplication.class.getName()));
        return new WeakReference<>(loader);
      } finally {
        Thread.currentThread().setContextClassLoader(ClassLoader.getSystemClassLoader());
      }
    }

    /** Idle threads end within seconds. Collections are costly, so it looks only once a second. */
    private static void awaitUnloaded(String what, WeakReference<ClassLoader> loader) {
      System.gc();
      for (int look = 0; look < 60 && !loader.refersTo(null); look++) {
        ForkJoinPool.commonPool().execute(() -> {}); // Other applications keep its threads alive.
        LockSupport.parkNanos(1_000_000_000);
        System.gc();
      }
      assertNull(loader.get(), what + " stays; threads: " + Thread.getAllStackTraces().keySet());
    }
  }
}
