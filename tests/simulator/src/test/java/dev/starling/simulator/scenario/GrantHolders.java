package dev.starling.simulator.scenario;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.lock.client.Ownership;
import dev.starling.core.lock.client.ShardClaim;
import dev.starling.core.lock.data.JobData;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.overlay.AckCallback;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.simulator.check.GrantChecker;
import dev.starling.simulator.check.GrantChecker.Holding;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The program of one process in a {@link GrantScenario}. It writes whenever it holds something. */
final class GrantHolders implements JobData.Jobs {
  private static final List<String> LOCKS = List.of("a", "b");
  private static final int SHARDS = 2;
  private static final String COMMAND = "the command";

  /** All that can be held. */
  static final Set<String> RESOURCES = Set.of("a", "b", "shard 0", "shard 1", COMMAND);

  private static final Value.Dictionary EMPTY = new Value.Dictionary(Map.of());

  private final SimulatedProcess process;
  private final SplittableRandom random;
  private final GrantChecker checker;
  private final Set<String> begun;
  private final Map<Map.Entry<Integer, Token>, Holding> shards = new HashMap<>();
  private Ownership ownership = Ownership.NONE;
  private @Nullable ShardClaim group;
  private @Nullable Holding command;
  private boolean tasksEnded;

  /**
   * Creates the program.
   *
   * @param begun gets each resource that it begins to hold
   */
  GrantHolders(
      SimulatedProcess process, SplittableRandom random, GrantChecker checker, Set<String> begun) {
    this.process = process;
    this.random = random;
    this.checker = checker;
    this.begun = begun;
  }

  void start(boolean carriesData) {
    later(
        1,
        (core, now) -> {
          if (!carriesData) {
            core.locks().carryNoData(now);
          }
          group = core.locks().shards(now).join(now, "g", SHARDS, this::handleShards);
          core.locks().jobData(now).setJobs(this);
          later(1_000, Turn::new);
        });
  }

  private void later(int mostMillis, BiConsumer<SwarmCore, Now> action) {
    CoreInput call = CoreInput.of(CoreInput.Kind.CALL, process.node());
    long nanos = random.nextLong(mostMillis * 1_000_000L);
    process.world().eventQueue().after(nanos, () -> process.input(call, action));
  }

  private Holding begin(String resource, LongSupplier leftNanos) {
    begun.add(resource);
    return checker.begin(process, resource, leftNanos);
  }

  private void write(Holding holding, SwarmCore core, Now now) {
    if (!holding.isCurrent()) {
      return;
    }
    OverlayKey key = holding.nextKey();
    Write write = new Write(holding, key);
    try {
      core.overlay().put(now, key.kind(), key.id(), EMPTY, write);
    } catch (OverlayException refused) {
      return;
    }
    if (random.nextBoolean()) {
      core.overlay().awaitAck(now, Ack.MAJORITY, Duration.ofSeconds(5), write);
    }
  }

  private void keepWriting(Holding holding) {
    later(
        8_000,
        (core, now) -> {
          write(holding, core, now);
          if (holding.isCurrent()) {
            keepWriting(holding);
          }
        });
  }

  private record Write(Holding holding, OverlayKey key) implements WriteCallback, AckCallback {
    @Override
    public void done() {
      holding.stored(key);
    }

    @Override
    public void refused(OverlayException why) {}

    @Override
    public void acknowledged() {
      holding.acknowledged(key);
    }

    @Override
    public void unknown(OutcomeUnknownException why) {}
  }

  @Override
  public void end(long term) {
    Holding last = command;
    later(
        20,
        (core, now) -> {
          if (last != null) {
            write(last, core, now);
            last.release();
          }
          core.locks().jobData(now).handleJobsEnded(now, term);
        });
  }

  @Override
  public void begin(long term, @Nullable WriteGuard writeGuard) {
    if (!tasksEnded) {
      command = begin(COMMAND, () -> commandLeftNanos(term));
      keepWriting(command);
    }
  }

  private long commandLeftNanos(long term) {
    Now now = process.now();
    return process.core().topology().mandate(now).ownTerm(now) == term
        ? process.core().topology().snapshot(now).commandLeftNanos(now.nanos())
        : 0;
  }

  /** The commander's task writes a last checkpoint, and returns. */
  void endTasks() {
    tasksEnded = true;
    Holding last = command;
    if (last != null) {
      process.input(
          CoreInput.of(CoreInput.Kind.CALL, process.node()),
          (core, now) -> {
            write(last, core, now);
            last.release();
          });
    }
  }

  private void handleShards(Ownership next) {
    Ownership before = ownership;
    ownership = next;
    next.owned()
        .forEach((shard, token) -> {
          if (!token.equals(before.owned().get(shard))) {
            Holding holding = begin("shard " + shard, () -> shardLeftNanos(shard, token));
            shards.put(Map.entry(shard, token), holding);
            keepWriting(holding);
          }
        });
    next.stopping()
        .forEach((shard, token) -> {
          Holding holding = shards.remove(Map.entry(shard, token));
          if (holding != null) {
            later(20, (core, now) -> stopShard(holding, Map.of(shard, token), core, now));
          }
        });
  }

  private long shardLeftNanos(int shard, Token token) {
    return token.equals(ownership.owned().get(shard))
            || token.equals(ownership.stopping().get(shard))
        ? ownership.leftNanos(process.now())
        : 0;
  }

  private void stopShard(Holding holding, Map<Integer, Token> shard, SwarmCore core, Now now) {
    write(holding, core, now);
    holding.release();
    core.locks().shards(now).stopped(now, Objects.requireNonNull(group), shard);
  }

  /** One request for a lock, and what the program does with the lease. */
  private final class Turn implements Claim.Holder, Claim.Caller {
    private final String name = LOCKS.get(random.nextInt(LOCKS.size()));
    private final Claim claim;
    private @Nullable Deadline end;

    Turn(SwarmCore core, Now now) {
      long maxMillis = random.nextInt(4) == 0 ? 3_000 : 0;
      LockTerms terms = new LockTerms(name, "", 0, maxMillis);
      claim = core.locks().client(now).acquire(now, terms, 5_000_000_000L, this, this);
    }

    @Override
    public void held(Token token, Deadline until) {
      end = until;
    }

    @Override
    public void lost(String why) {
      end = null;
    }

    @Override
    public void done(@Nullable Answer answer) {
      Holding holding = begin(name, () -> end == null ? 0 : end.leftNanos(process.now()));
      later(2, (core, now) -> write(holding, core, now));
      later(
          random.nextBoolean() ? 5 : 3_000,
          (core, now) -> {
            if (random.nextBoolean()) {
              write(holding, core, now);
            }
            holding.release();
            core.locks().client(now).release(now, claim, true, Claim.Caller.NONE);
            later(3_000, Turn::new);
          });
    }

    @Override
    public void failed(LockException why) {
      later(3_000, Turn::new);
    }
  }
}
