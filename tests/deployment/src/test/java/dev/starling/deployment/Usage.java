package dev.starling.deployment;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.starling.swarm.Swarm;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;

/** What the process of an instance holds. */
final class Usage {
  private Usage() {}

  /** Returns {@code HEAP-BYTES THREADS DESCRIPTORS STORE-BYTES}, after a full collection. */
  static String of(Swarm swarm) {
    System.gc();
    long heap = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage collected = pool.getCollectionUsage();
      heap += collected == null ? 0 : collected.getUsed();
    }
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return "%s %s %s %s"
        .formatted(
            heap,
            ManagementFactory.getThreadMXBean().getThreadCount(),
            system.getOpenFileDescriptorCount(),
            swarm.gauges().get("store_bytes"));
  }
}
