package dev.starling.spring.internal.node;

import dev.starling.core.api.Commander;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.SwarmEvent;
import dev.starling.spring.internal.jobs.CommanderJobs;
import dev.starling.spring.internal.settings.TestIsolation;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Publishes the events of the swarm once all beans can receive them, and starts and stops the jobs.
 */
public final class SwarmLifecycle
    implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
  /** Stops after the web server and the schedulers, whose last tasks may use the swarm. */
  public static final int PHASE = ExecutorConfigurationSupport.DEFAULT_PHASE - 1_024;

  private static final Logger LOG = System.getLogger("dev.starling.swarm");

  /** A node that is alone needs far less. */
  private static final Duration FIRST_TERM = Duration.ofSeconds(10);

  private final Swarm swarm;
  private final ConfigurableApplicationContext context;
  private final CommanderJobs jobs;
  private final NodeShutdown shutdown;
  private final CountDownLatch started = new CountDownLatch(1);
  private volatile boolean running;

  /** Whether the node gives the program its last messages. */
  private volatile boolean drains;

  public SwarmLifecycle(
      Swarm swarm,
      ConfigurableApplicationContext context,
      CommanderJobs jobs,
      NodeShutdown shutdown) {
    this.swarm = swarm;
    this.context = context;
    this.jobs = jobs;
    this.shutdown = shutdown;
    // Events that happen before the start wait in the queue of this listener.
    HostedNode.of(swarm).subscribeFromStart(this::publish);
  }

  private void publish(SwarmEvent event) {
    try {
      started.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    if (running || (drains && event instanceof SwarmEvent.MessageReceived)) {
      context.publishEvent(event);
    }
  }

  @Override
  public void start() {
    running = true;
    if (started.getCount() == 0) {
      jobs.resume();
      return;
    }
    started.countDown();
    jobs.start();
    swarm.topology().watchCommander(this::log);
    if (TestIsolation.isActive(context.getEnvironment()) && swarm.topology().quorum().isMet()) {
      // The first test may call a method at once.
      jobs.awaitOpen(FIRST_TERM);
    }
  }

  /** Logs who commands, or why nobody does, since only the commander runs scheduled methods. */
  private void log(Optional<Commander> commander) {
    if (commander.isPresent()) {
      LOG.log(
          Level.INFO,
          commander.get().node()
              + " commands and runs the methods with @CommanderOnly that it has");
      return;
    }
    QuorumState quorum = swarm.topology().quorum();
    String missing =
        "; a commander needs %s votes, and this instance reaches %s voters"
            .formatted(quorum.size(), quorum.have());
    LOG.log(
        Level.INFO,
        "there is no commander, so methods with @CommanderOnly do not run"
            + (quorum.isMet() ? "" : missing));
  }

  /** The schedulers stop with this event, long before the node. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (context.equals(event.getApplicationContext())) {
      jobs.stop();
    }
  }

  /** A context that only stops may start again, as that of a test does, so its node stays. */
  @Override
  public void stop() {
    drains = context.isClosed();
    running = false;
    jobs.stop();
    if (context.isClosed()) {
      shutdown.handleStopped();
    }
    drains = false;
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
