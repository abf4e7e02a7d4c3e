package dev.starling.benchmarks.starling;

import dev.starling.benchmarks.workload.Broadcast;
import dev.starling.benchmarks.workload.StateSettings;
import dev.starling.benchmarks.workload.TopicProcess;
import dev.starling.core.api.Priority;
import dev.starling.swarm.Topic;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A topic with the default priority. */
public final class StarlingTopic implements Broadcast {
  private final Priority priority;
  private volatile @Nullable Topic<String> topic;

  StarlingTopic(Priority priority) {
    this.priority = priority;
  }

  public static void main(String[] arguments) {
    TopicProcess.run(new StarlingTopic(Priority.HIGH), arguments);
  }

  @Override
  public void start(StateSettings settings, Consumer<String> inbox) throws Exception {
    Topic<String> started = StarlingState.startConnected(settings).topic("bench", String.class);
    topic = started;
    started.subscribe(inbox);
  }

  @Override
  public void publish(String message) {
    Objects.requireNonNull(topic).publish(message, priority);
  }
}
