package dev.starling.swarm.internal.loop;

import dev.starling.core.CoreConfig;
import dev.starling.core.SwarmCore;
import dev.starling.core.api.Rights;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Transport;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.view.ViewConfig;
import io.netty.util.concurrent.EventExecutor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Creates the core of a node that has no connections. */
public final class LoneCore {
  private LoneCore() {}

  public static CoreLoop on(
      EventExecutor executor, Rights rights, @Nullable StateJournal journal, EventSink listeners) {
    return new CoreLoop(
        "a@h", executor, sink -> core(rights, journal, OverlayConfig.DEFAULT, sink), listeners);
  }

  /** Returns a core without a loop or a disk. */
  public static SwarmCore core() {
    return core(OverlayConfig.DEFAULT, event -> {});
  }

  static SwarmCore core(OverlayConfig overlay, EventSink sink) {
    return core(Rights.ALL, null, overlay, sink);
  }

  private static SwarmCore core(
      Rights rights, @Nullable StateJournal journal, OverlayConfig overlay, EventSink sink) {
    CoreConfig config =
        new CoreConfig(
            "a@h",
            1,
            "1",
            HealthConfig.DEFAULT,
            overlay,
            CommsConfig.DEFAULT,
            TopologyConfig.DEFAULT,
            ViewConfig.DEFAULT,
            rights,
            "",
            false,
            null);
    return new SwarmCore(
        config,
        1,
        StateJournal.Image.EMPTY,
        journal,
        RandomGenerator.getDefault(),
        new NoTransport(),
        sink);
  }

  private static final class NoTransport implements Transport {
    @Override
    public void dial(String node) {}

    @Override
    public void redial(String node, long quietNanos) {}

    @Override
    public void disconnect(String node) {}

    @Override
    public LinkWriter writer(String node, LinkWriter.Format format) {
      throw new AssertionError("a lone node has no connection to " + node);
    }

    @Override
    public void pingBeam(String node, long sequence) {}
  }
}
