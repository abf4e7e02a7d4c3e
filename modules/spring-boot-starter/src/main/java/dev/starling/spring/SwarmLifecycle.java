package dev.starling.spring;

import dev.starling.core.api.Commander;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.Swarm;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes the events of the swarm once all beans can receive them, and leaves the swarm while all
 * beans can still be used.
 */
final class SwarmLifecycle implements SmartLifecycle {
  /** Stops after the web server, whose last requests may use the swarm. */
  static final int PHASE = DEFAULT_PHASE - 4_096;

  private static final Logger LOG = System.getLogger("dev.starling.swarm");

  private final Swarm swarm;
  private final ApplicationEventPublisher publisher;
  private final CommanderGate gate;
  private final CountDownLatch started = new CountDownLatch(1);
  private volatile boolean running;

  SwarmLifecycle(Swarm swarm, ApplicationEventPublisher publisher, CommanderGate gate) {
    this.swarm = swarm;
    this.publisher = publisher;
    this.gate = gate;
    // Events that happen before the start wait in the queue of this listener.
    swarm.subscribe(this::publish);
  }

  private void publish(SwarmEvent event) {
    try {
      started.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    if (running) {
      publisher.publishEvent(event);
    }
  }

  @Override
  public void start() {
    running = true;
    started.countDown();
    swarm.topology().whileCommander(gate::open);
    swarm.topology().watchCommander(this::log);
  }

  /** Logs who commands, or why nobody does, since only the commander runs scheduled methods. */
  private void log(Optional<Commander> commander) {
    if (commander.isPresent()) {
      LOG.log(
          Level.INFO,
          commander.get().node() + " commands and runs the methods with @CommanderOnly");
      return;
    }
    QuorumState quorum = swarm.topology().quorum();
    String missing =
        "; a commander needs %d votes, and this instance reaches %d voters"
            .formatted(quorum.size(), quorum.have());
    LOG.log(
        Level.INFO,
        "there is no commander, so methods with @CommanderOnly do not run"
            + (quorum.isMet() ? "" : missing));
  }

  @Override
  public void stop() {
    running = false;
    swarm.close();
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
