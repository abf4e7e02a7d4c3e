package dev.starling.benchmarks.counter;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One build of Starling, loaded with {@link Probes} and with its own copy of the {@link Workloads}.
 */
final class Build extends URLClassLoader {
  private static final List<Class<?>> SHARED = List.of(Meter.class, Costs.class, Operation.class);

  Build(List<Path> classPath) throws IOException {
    super(new URL[0], getPlatformClassLoader());
    addURL(Build.class.getProtectionDomain().getCodeSource().getLocation());
    for (Path entry : classPath) {
      addURL(entry.toUri().toURL());
    }
  }

  /** Loads all jars of a folder. */
  static Build in(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return new Build(files.filter(file -> file.toString().endsWith(".jar")).sorted().toList());
    }
  }

  /** Returns the costs of one operation; empty if this build lacks a function that it needs. */
  Optional<Costs> measure(Operation operation) throws ReflectiveOperationException {
    return call(Workloads.class, Operation.class, operation).map(Costs.class::cast);
  }

  /** Returns the result of {@link FleetSteps#measure}; empty if this build has no such leaves. */
  @SuppressWarnings("unchecked")
  Map<String, Long> measureSteps(int vehicles) throws ReflectiveOperationException {
    return (Map<String, Long>) call(FleetSteps.class, int.class, vehicles).orElse(Map.of());
  }

  private Optional<Object> call(Class<?> workload, Class<?> type, Object argument)
      throws ReflectiveOperationException {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(this); // For the strategies of discovery.
    try {
      Method measure = loadClass(workload.getName()).getMethod("measure", type);
      return Optional.of(measure.invoke(null, argument));
    } catch (NoClassDefFoundError e) {
      return Optional.empty();
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof IncompatibleClassChangeError
          || e.getCause() instanceof NoClassDefFoundError) {
        return Optional.empty();
      }
      throw e;
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    if (!name.startsWith("dev.starling.")) {
      return super.findClass(name);
    }
    for (Class<?> shared : SHARED) {
      if (shared.getName().equals(name)) {
        return shared;
      }
    }
    Meter.inSimulator(); // Loading a class is no cost of an operation.
    try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      boolean isProduct =
          !name.startsWith("dev.starling.testkit.") && !name.startsWith("dev.starling.benchmarks.");
      byte[] probed = Probes.addTo(file.readAllBytes(), isProduct);
      return defineClass(name, probed, 0, probed.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
