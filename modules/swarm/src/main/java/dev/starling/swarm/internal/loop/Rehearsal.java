package dev.starling.swarm.internal.loop;

import dev.starling.core.CoreConfig;
import dev.starling.core.SwarmCore;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.client.AtomicCall;
import dev.starling.core.atomic.client.Decision;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.LeaseId;
import dev.starling.core.message.Message;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Transport;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.core.view.ViewConfig;
import dev.starling.crdt.VersionVector;
import dev.starling.swarm.internal.wire.MessageCodec;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Plays one failover among three voters in memory and in virtual time. The JVM loads classes and
 * links lambdas when they first run, which a new leader would otherwise do while all calls wait.
 * The voters share nothing with any real node.
 */
final class Rehearsal {
  private static final AtomicBoolean BEGUN = new AtomicBoolean();
  private static final long STEP_NANOS = 400_000_000;
  private static final int MAX_STEPS = 60;

  private final Map<String, Actor> running = new LinkedHashMap<>();
  private final Queue<Runnable> inputs = new ArrayDeque<>();
  private long nanos;
  private int confirmed;

  /** Plays once in this JVM, on a thread that ends afterwards. */
  static void playSoon() {
    if (!BEGUN.get() && BEGUN.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("starling-rehearsal").start(() -> new Rehearsal().play());
    }
  }

  /** Returns whether the first leader and its successor have each confirmed a call. */
  boolean play() {
    Actor first = new Actor("a@h");
    Actor last = new Actor("c@h");
    List.of(first, new Actor("b@h"), last).forEach(actor -> running.put(actor.name, actor));
    running.values().forEach(Actor::meetOthers);
    if (!runUntil(() -> first.core.topology().commands() && last.core.topology().votes())
        || !call(last)) {
      return false;
    }
    running.remove(first.name);
    for (Actor actor : running.values()) {
      actor.input((core, now) -> core.sessions().handleDisconnected(now, first.name));
    }
    return call(last);
  }

  private boolean call(Actor caller) {
    int before = confirmed;
    Decision write =
        new Decision(null, new SharedEntry(Value.of(1), 0, null).toStored(), /* strict= */ true);
    Call call =
        new Call(new SharedKey(SharedKind.MAP, "m", Integer.toString(before)).toOverlayKey());
    caller.input((core, now) ->
        core.atomics().client(now).attempt(now, call, MAX_STEPS * STEP_NANOS, write));
    return runUntil(() -> confirmed > before);
  }

  private boolean runUntil(BooleanSupplier isDone) {
    for (int step = 0; step < MAX_STEPS && !isDone.getAsBoolean(); step++) {
      nanos += STEP_NANOS;
      running.values().forEach(actor -> actor.input(SwarmCore::advance));
      for (Runnable input = inputs.poll(); input != null; input = inputs.poll()) {
        input.run();
      }
    }
    return isDone.getAsBoolean();
  }

  private final class Actor implements Transport {
    final String name;
    final SwarmCore core;

    Actor(String name) {
      this.name = name;
      CoreConfig config =
          new CoreConfig(
              name,
              1,
              "",
              HealthConfig.DEFAULT,
              OverlayConfig.DEFAULT,
              CommsConfig.DEFAULT,
              TopologyConfig.DEFAULT.withQuorum(Quorum.majorityOf(3)),
              ViewConfig.OFF,
              Rights.ALL,
              "",
              false,
              null);
      this.core =
          new SwarmCore(
              config,
              1,
              StateJournal.Image.EMPTY,
              null,
              new SplittableRandom(name.hashCode()),
              this,
              _ -> {});
    }

    void input(BiConsumer<SwarmCore, Now> input) {
      inputs.add(() -> core.handle(new Now(nanos, nanos / 1_000_000), input));
    }

    void meetOthers() {
      input((_, now) -> core.topology().handleDiscoveryStarted(now));
      for (String other : running.keySet()) {
        if (!other.equals(name)) {
          ConnectedPeer peer = new ConnectedPeer(other, 1, true, name.compareTo(other) < 0, 0);
          input((_, now) -> core.sessions().handleConnected(now, peer));
        }
      }
    }

    @Override
    public LinkWriter writer(String node, LinkWriter.Format format) {
      return new LinkWriter() {
        @Override
        public boolean write(Message message, int maxBytes) {
          Actor to = running.get(node);
          if (to != null
              && MessageCodec.decode(MessageCodec.encode(message))
                  instanceof MessageCodec.Known read) {
            to.input((theirs, now) -> theirs.sessions().handleMessage(now, name, read.message()));
          }
          return true;
        }

        @Override
        public long writtenBytes() {
          return 0;
        }
      };
    }

    @Override
    public void dial(String node) {
      input((_, now) -> core.connector().handleDialFailed(now, node, DialFailure.REFUSED, ""));
    }

    @Override
    public void redial(String node, long quietNanos) {}

    @Override
    public void disconnect(String node) {}

    @Override
    public void pingBeam(String node, long sequence) {}
  }

  private final class Call extends AtomicCall {
    Call(OverlayKey key) {
      super(key, Mode.USUAL);
    }

    @Override
    protected @Nullable RuntimeException refusal(Now now) {
      return null;
    }

    @Override
    protected List<LeaseId> leases(Now now) {
      return List.of();
    }

    @Override
    protected void granted(Value.@Nullable Dictionary present) {}

    @Override
    protected boolean takeTurnBack() {
      return true;
    }

    @Override
    protected void done(Now now, VersionVector written) {
      confirmed++;
    }

    @Override
    protected void failed(RuntimeException why) {}
  }
}
