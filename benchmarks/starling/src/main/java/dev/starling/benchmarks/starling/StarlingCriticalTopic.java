package dev.starling.benchmarks.starling;

import dev.starling.benchmarks.workload.TopicProcess;
import dev.starling.core.api.Priority;

/** A topic whose messages are sent again until each subscriber has acknowledged them. */
public final class StarlingCriticalTopic {
  private StarlingCriticalTopic() {}

  public static void main(String[] arguments) {
    TopicProcess.run(new StarlingTopic(Priority.CRITICAL), arguments);
  }
}
