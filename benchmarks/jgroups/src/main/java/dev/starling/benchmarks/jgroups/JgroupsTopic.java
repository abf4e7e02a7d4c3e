package dev.starling.benchmarks.jgroups;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.benchmarks.workload.Broadcast;
import dev.starling.benchmarks.workload.StateSettings;
import dev.starling.benchmarks.workload.TopicProcess;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jspecify.annotations.Nullable;

/** Messages to a whole group, which are sent again if they are lost. */
public final class JgroupsTopic implements Broadcast {
  private static final long TIMEOUT_SECONDS = 80;

  private volatile @Nullable JChannel channel;

  public static void main(String[] arguments) {
    TopicProcess.run(new JgroupsTopic(), arguments);
  }

  @Override
  public void start(StateSettings settings, Consumer<String> inbox) throws Exception {
    List<Integer> ports = settings.ports();
    JChannel started = LoopbackChannel.create(ports.get(settings.node() - 1), ports);
    CompletableFuture<Void> complete = new CompletableFuture<>();
    started.setReceiver(
        new Receiver() {
          @Override
          public void receive(Message message) {
            inbox.accept(
                new String(message.getArray(), message.getOffset(), message.getLength(), UTF_8));
          }

          @Override
          public void viewAccepted(View view) {
            if (view.size() == StateSettings.NODES) {
              complete.complete(null);
            }
          }
        });
    channel = started;
    started.connect("bench");
    complete.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void publish(String message) throws Exception {
    Objects.requireNonNull(channel).send(null, message.getBytes(UTF_8));
  }
}
