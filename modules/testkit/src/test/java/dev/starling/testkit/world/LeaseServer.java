package dev.starling.testkit.world;

import dev.starling.core.api.StoredLease;
import dev.starling.core.port.LeasePort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A store for the commander's lease that all hosts of a {@link World} call, with its faults. */
public final class LeaseServer implements Function<SimulatedProcess, LeasePort> {
  private static final long MOST_NANOS = 5_000_000;
  private static final long TIMEOUT_NANOS = 2_000_000_000;

  private final EventQueue eventQueue;
  private final SplittableRandom random;
  private final Set<String> cutOff = new HashSet<>();
  private final Map<String, List<Runnable>> heldCalls = new HashMap<>();
  private StoredLease lease = StoredLease.ABSENT;
  private long versions;
  private long lockCharacters;
  private double lostAnswers;

  /** Creates a store without a lease. */
  public LeaseServer(World world, long seed) {
    this.eventQueue = world.eventQueue();
    this.random = new SplittableRandom(seed);
  }

  /** Sets whether the calls of a host time out. */
  public void setCutOff(String host, boolean isCutOff) {
    if (isCutOff) {
      cutOff.add(host);
    } else {
      cutOff.remove(host);
    }
  }

  /** Lets the calls of a host neither return nor time out, until {@link #release}. */
  public void hold(String host) {
    heldCalls.putIfAbsent(host, new ArrayList<>());
  }

  public void release(String host) {
    List<Runnable> calls = heldCalls.remove(host);
    if (calls != null) {
      calls.forEach(Runnable::run);
    }
  }

  /** Sets the share of calls that have their effect and then time out. */
  public void setLostAnswers(double share) {
    lostAnswers = share;
  }

  /** Deletes the lease, as an operator may. */
  public void delete() {
    lease = StoredLease.ABSENT;
  }

  /** Gives the lease another version, as the change of a label does. */
  public void touch() {
    if (!lease.version().isEmpty()) {
      store(lease);
    }
  }

  /** Returns the length of the locks in all versions so far. */
  public long lockCharacters() {
    return lockCharacters;
  }

  private StoredLease store(StoredLease next) {
    lockCharacters += next.locks().length();
    lease = next.withVersion("v" + ++versions);
    return lease;
  }

  @Override
  public LeasePort apply(SimulatedProcess process) {
    return new LeasePort() {
      @Override
      public String name() {
        return "the lease server";
      }

      @Override
      public void read() {
        call(process, () -> lease);
      }

      @Override
      public void write(StoredLease next) {
        call(process, () -> next.version().equals(lease.version()) ? store(next) : null);
      }
    };
  }

  private void call(SimulatedProcess process, Supplier<@Nullable StoredLease> effect) {
    List<Runnable> held = heldCalls.get(process.host);
    if (held != null) {
      held.add(() -> call(process, effect));
      return;
    }
    CoreInput input = CoreInput.of(CoreInput.Kind.CALL, process.node);
    Runnable timeOut =
        () ->
            process.input(input, (core, now) -> core.topology().handleLeaseFailure(now, "timeout"));
    eventQueue.after(
        random.nextLong(MOST_NANOS),
        () -> {
          boolean arrives = !cutOff.contains(process.host);
          StoredLease answer = arrives ? effect.get() : null;
          if (arrives && random.nextDouble() >= lostAnswers) {
            eventQueue.after(
                random.nextLong(MOST_NANOS),
                () ->
                    process.input(
                        input, (core, now) -> core.topology().handleLeaseAnswer(now, answer)));
          } else {
            eventQueue.after(TIMEOUT_NANOS, timeOut);
          }
        });
  }
}
