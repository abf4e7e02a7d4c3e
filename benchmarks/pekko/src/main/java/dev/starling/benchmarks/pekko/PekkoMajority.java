package dev.starling.benchmarks.pekko;

import static java.util.Objects.requireNonNull;

import dev.starling.benchmarks.workload.MapProcess;
import dev.starling.benchmarks.workload.SharedText;
import dev.starling.benchmarks.workload.StateSettings;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.LWWRegisterKey;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/** Distributed Data with default settings, a register for each key, and {@code WriteMajority}. */
public final class PekkoMajority implements SharedText {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private @Nullable DistributedData data;

  public static void main(String[] arguments) {
    MapProcess.run(new PekkoMajority(), arguments);
  }

  @Override
  public void start(StateSettings settings) throws Exception {
    ActorSystem system = ActorSystem.create(PekkoState.SYSTEM, PekkoState.config(settings));
    data = DistributedData.get(system);
    CountDownLatch joined = new CountDownLatch(StateSettings.NODES);
    system.actorOf(
        Props.create(PekkoState.Members.class, () -> new PekkoState.Members(joined)), "members");
    if (!joined.await(PekkoState.JOIN_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("the cluster did not form");
    }
  }

  private Object ask(Object request) {
    return Patterns.ask(requireNonNull(data).replicator(), request, TIMEOUT.multipliedBy(2))
        .toCompletableFuture()
        .join();
  }

  @Override
  public void put(String key, String value) {
    SelfUniqueAddress self = requireNonNull(data).selfUniqueAddress();
    Object answer =
        ask(
            new Replicator.Update<>(
                LWWRegisterKey.<String>create(key),
                LWWRegister.create(self, ""),
                new Replicator.WriteMajority(TIMEOUT),
                register -> register.withValue(self, value)));
    if (!(answer instanceof Replicator.UpdateSuccess)) {
      throw new IllegalStateException("the write failed: " + answer);
    }
  }

  @Override
  public String get(String key) {
    Key<LWWRegister<String>> register = LWWRegisterKey.create(key);
    Object answer = ask(new Replicator.Get<>(register, Replicator.readLocal()));
    return ((Replicator.GetSuccess<?>) answer).get(register).getValue();
  }
}
