package dev.starling.spring.internal.jobs;

import dev.starling.spring.CommanderOnly;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The calls of one {@link CommanderOnly} method, which run on one instance at a time. */
final class Job {
  static final String LOCK_PREFIX = "job:";

  private static final int MAX_NAME_CHARS = 80;

  /** The same on all instances that have the method. */
  final String name;

  /**
   * Whether it was found after the node had called its list of jobs complete. Then it gets no
   * deputy: the commander could find it later in the same term, and would have a lower token.
   */
  final boolean isLate;

  final JobGate gate = new JobGate();

  /** By the name of the bean and the method. */
  final Map<String, ScheduledJob> schedules = new ConcurrentHashMap<>();

  /** Whether a deputy on another instance has the job, as far as this one knows. */
  volatile boolean hasOtherDeputy;

  /** Whether this instance has seen a commander without the job, so that a deputy may have run. */
  volatile boolean wasLacked;

  /** How many scheduled methods the bean definitions show for it. */
  final AtomicInteger declaredSchedules = new AtomicInteger();

  Job(String name, boolean isLate) {
    this.name = name;
    this.isLate = isLate;
  }

  /** Returns the name of the lock that a deputy holds. */
  String lock() {
    return lockName(LOCK_PREFIX, name);
  }

  /** Returns a name that is usable for a lock, also with a time after it. */
  static String lockName(String prefix, String name) {
    String plain = name.replaceAll("[^!-~]", "_");
    String end = plain.substring(Math.max(0, plain.length() - MAX_NAME_CHARS));
    return prefix + (end.equals(name) ? name : end + "#" + Integer.toHexString(name.hashCode()));
  }
}
