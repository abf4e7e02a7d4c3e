package dev.starling.benchmarks.hazelcast;

import com.hazelcast.topic.ITopic;
import dev.starling.benchmarks.workload.Broadcast;
import dev.starling.benchmarks.workload.StateSettings;
import dev.starling.benchmarks.workload.TopicProcess;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A topic with default settings: in the order of each publisher, and at most once. */
public final class HazelcastTopic implements Broadcast {
  private volatile @Nullable ITopic<String> topic;

  public static void main(String[] arguments) {
    TopicProcess.run(new HazelcastTopic(), arguments);
  }

  @Override
  public void start(StateSettings settings, Consumer<String> inbox) throws Exception {
    ITopic<String> started = HazelcastText.startMember(settings).getTopic("bench");
    topic = started;
    started.addMessageListener(message -> inbox.accept(message.getMessageObject()));
  }

  /** Unlike {@code publish}, this does not wait for the member that owns the topic. */
  @Override
  public void publish(String message) {
    Objects.requireNonNull(topic).publishAsync(message);
  }
}
