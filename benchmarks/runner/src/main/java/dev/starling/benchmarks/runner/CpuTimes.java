package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * CPU time since boot or during a period, in clock ticks.
 *
 * @param used the time in which programs or the kernel ran
 * @param stolen the steal time, in which this virtual machine waited for a CPU of its host. The
 *     load average does not include it
 */
record CpuTimes(long used, long stolen) {
  /** Results are unreliable if the steal time exceeds this percentage. */
  static final int MAX_PERCENT_STOLEN = 10;

  static final CpuTimes NONE = new CpuTimes(0, 0);

  private static final Path FILE = Path.of("/proc/stat");

  /** The columns user, nice, system, irq and softirq; see proc_stat(5). */
  private static final int[] USED_COLUMNS = {1, 2, 3, 6, 7};

  private static final int STOLEN_COLUMN = 8;

  /** Returns the current times; zeros on systems other than Linux. */
  static CpuTimes now() throws IOException {
    return Files.exists(FILE) ? parse(Files.readAllLines(FILE).get(0)) : NONE;
  }

  /** Reads the first line of {@code /proc/stat}. */
  static CpuTimes parse(String line) {
    String[] columns = line.split(" +", -1);
    long used = 0;
    for (int column : USED_COLUMNS) {
      used += Long.parseLong(columns[column]);
    }
    return new CpuTimes(used, Long.parseLong(columns[STOLEN_COLUMN]));
  }

  CpuTimes since(CpuTimes earlier) {
    return new CpuTimes(used - earlier.used, stolen - earlier.stolen);
  }

  CpuTimes plus(CpuTimes other) {
    return new CpuTimes(used + other.used, stolen + other.stolen);
  }

  /** Returns the steal time as a percentage of used plus steal time. */
  long percentStolen() {
    return stolen == 0 ? 0 : Math.round(100.0 * stolen / (stolen + used));
  }

  boolean isDisturbed() {
    return percentStolen() > MAX_PERCENT_STOLEN;
  }
}
