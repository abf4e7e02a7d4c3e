package dev.starling.server.http.view;

import com.sun.management.OperatingSystemMXBean;
import dev.starling.swarm.Swarm;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import org.jspecify.annotations.Nullable;

/**
 * Version and load of the process that runs a node.
 *
 * @param version version of Starling
 * @param uptimeMs time since the start of the node
 * @param heapUsed used heap memory, in bytes
 * @param heapMax maximum heap memory, in bytes
 * @param cpu share of all processors that the process uses, 0 to 1; null if unknown
 */
public record ProcessInfo(
    String version, long uptimeMs, long heapUsed, long heapMax, @Nullable Double cpu) {

  static ProcessInfo of(Swarm swarm) {
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    return new ProcessInfo(
        swarm.self().version(),
        Math.max(0, System.currentTimeMillis() - swarm.self().startedAtMillis()),
        heap.getUsed(),
        heap.getMax() < 0 ? heap.getCommitted() : heap.getMax(),
        cpuLoad());
  }

  private static @Nullable Double cpuLoad() {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      double load = system.getProcessCpuLoad();
      return load >= 0 ? (Double) load : null;
    }
    return null;
  }
}
