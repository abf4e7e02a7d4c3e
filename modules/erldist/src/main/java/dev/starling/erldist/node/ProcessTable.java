package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The processes of a node, by pid and by registered name.
 *
 * <p>The table by pid must be used on the event loop. The names are thread-safe, so that
 * registering a name needs no switch to the event loop and fails immediately if the name is taken.
 */
final class ProcessTable {
  private final NodeContext context;
  private final LongObjectMap<LocalProcess> byNumber = new LongObjectHashMap<>();

  /** Processes started by other threads that are not in the table yet. */
  private final Queue<LocalProcess> notInTable = new ConcurrentLinkedQueue<>();

  private final AtomicInteger processCount = new AtomicInteger();
  private final Registry<Atom, LocalProcess> names;

  /**
   * Caches the last lookup, because successive messages usually share the receiver's pid object.
   */
  private @Nullable Lookup last;

  private record Lookup(Pid pid, LocalProcess process) {
    @SuppressWarnings("ReferenceEquality") // An equal pid only takes the slower path.
    boolean isFor(Pid other) {
      return pid == other;
    }
  }

  ProcessTable(NodeContext context) {
    this.context = context;
    this.names = new Registry<>(context.limits().maxRegistrations());
  }

  /** Reserves a place for a new process. Returns false if the limit is reached. Thread-safe. */
  boolean reserve() {
    int limit = context.limits().maxProcesses();
    if (processCount.incrementAndGet() > limit) {
      processCount.decrementAndGet();
      return false;
    }
    return true;
  }

  /** Adds a process for which a place was reserved. It can be found from now on. Thread-safe. */
  void add(LocalProcess process) {
    notInTable.add(process);
    context.run(this::updateTable);
  }

  /** Returns the process if it is alive and belongs to this incarnation of the node. */
  @Nullable LocalProcess find(Pid pid) {
    Lookup recent = last;
    if (recent == null || !recent.isFor(pid)) {
      LocalProcess process = lookUp(pid);
      if (process == null) {
        return null;
      }
      recent = new Lookup(pid, process);
      last = recent;
    }
    return recent.process;
  }

  private @Nullable LocalProcess lookUp(Pid pid) {
    LocalProcess process = byNumber.get(number(pid));
    if (process == null && !notInTable.isEmpty()) {
      // The thread that started the process may have published its pid already, and a message to it
      // may arrive before the table is updated.
      updateTable();
      process = byNumber.get(number(pid));
    }
    return process != null && process.pid().equals(pid) ? process : null;
  }

  private void updateTable() {
    for (LocalProcess each = notInTable.poll(); each != null; each = notInTable.poll()) {
      byNumber.put(number(each.pid()), each);
    }
  }

  /** Thread-safe. */
  @Nullable LocalProcess find(Atom name) {
    return names.get(name);
  }

  void remove(LocalProcess process) {
    last = null;
    updateTable();
    if (byNumber.remove(number(process.pid())) != null) {
      processCount.decrementAndGet();
    }
    if (process.isNamed()) {
      removeNames(process);
    }
  }

  List<LocalProcess> all() {
    updateTable();
    return new ArrayList<>(byNumber.values());
  }

  /** Registers a name. Thread-safe. */
  void register(Atom name, LocalProcess process) {
    LocalProcess holder = names.get(name);
    if (holder != null && holder.isExiting()) {
      unregister(name, holder);
    }
    if (!names.putIfAbsent(name, process)) {
      throw new IllegalArgumentException(
          "the name " + name.name() + " is already registered, choose another");
    }
  }

  /** Releases a name if {@code process} has it. Thread-safe. */
  boolean unregister(Atom name, LocalProcess process) {
    return names.remove(name, process);
  }

  /** A registered name of the process, or else its pid. */
  String nameOf(LocalProcess process) {
    for (Map.Entry<Atom, LocalProcess> entry : names.entries()) {
      if (entry.getValue() == process) {
        return entry.getKey().name();
      }
    }
    return process.toString();
  }

  void removeNames(LocalProcess process) {
    for (Map.Entry<Atom, LocalProcess> entry : names.entries()) {
      if (entry.getValue() == process) {
        unregister(entry.getKey(), process);
      }
    }
  }

  private static long number(Pid pid) {
    return pid.serial() << Integer.SIZE | pid.id();
  }
}
