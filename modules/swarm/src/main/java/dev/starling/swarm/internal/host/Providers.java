package dev.starling.swarm.internal.host;

import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/** Finds the providers of discovery strategies, whichever thread asks. */
public final class Providers {
  private Providers() {}

  /**
   * Returns those that the thread's context class loader finds, and those with other names that the
   * library's own loader finds. In an executable jar of Spring Boot or in a container, the context
   * loader of a pool thread sees none of the program's jars.
   */
  public static List<DiscoveryProvider> all() {
    ClassLoader own = DiscoveryProvider.class.getClassLoader();
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    List<DiscoveryProvider> found = new ArrayList<>();
    if (context != own
        && seesThisLibrary(context == null ? ClassLoader.getSystemClassLoader() : context)) {
      ServiceLoader.load(DiscoveryProvider.class, context).forEach(found::add);
    }
    List<DiscoveryProvider> first = List.copyOf(found);
    ServiceLoader.load(DiscoveryProvider.class, own).stream()
        .filter(each -> first.stream().noneMatch(each.type()::isInstance))
        .map(ServiceLoader.Provider::get)
        .filter(each -> first.stream().noneMatch(other -> other.name().equals(each.name())))
        .forEach(found::add);
    return found;
  }

  /** The providers of a loader with another copy of the library are of no use to this one. */
  private static boolean seesThisLibrary(ClassLoader loader) {
    try {
      return Class.forName(DiscoveryProvider.class.getName(), false, loader)
          == DiscoveryProvider.class;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }
}
