package dev.starling.benchmarks.jgroups;

import static java.util.Objects.requireNonNull;

import dev.starling.benchmarks.workload.Messenger;
import dev.starling.benchmarks.workload.MessengerProcess;
import dev.starling.benchmarks.workload.Settings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jspecify.annotations.Nullable;

/**
 * A group with two members and the stack that JGroups ships for TCP ({@code tcp.xml}). Its flow
 * control blocks fast senders.
 */
public final class JgroupsMessenger implements Messenger {
  private static final long CONNECT_TIMEOUT_SECONDS = 20;

  private final CompletableFuture<Address> joined = new CompletableFuture<>();
  private volatile @Nullable JChannel channel;
  private volatile @Nullable Address peer;

  public static void main(String[] arguments) {
    MessengerProcess.run(new JgroupsMessenger(), arguments);
  }

  @Override
  public void start(Settings settings, Consumer<byte[]> inbox) throws Exception {
    JChannel started =
        LoopbackChannel.create(settings.port(), List.of(settings.port(), settings.peerPort()));
    started.setReceiver(new Inbox(inbox));
    channel = started;
    started.connect("bench");
  }

  private final class Inbox implements Receiver {
    private final Consumer<byte[]> inbox;

    Inbox(Consumer<byte[]> inbox) {
      this.inbox = inbox;
    }

    @Override
    public void receive(Message message) {
      peer = message.src();
      byte[] bytes = new byte[message.getLength()];
      System.arraycopy(message.getArray(), message.getOffset(), bytes, 0, bytes.length);
      inbox.accept(bytes);
    }

    @Override
    public void viewAccepted(View view) {
      Address own = requireNonNull(channel).getAddress();
      for (Address member : view.getMembers()) {
        if (!member.equals(own)) {
          peer = member;
          joined.complete(member);
        }
      }
    }
  }

  @Override
  public void connect() throws Exception {
    joined.get(CONNECT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void send(byte[] message) throws Exception {
    requireNonNull(channel).send(new BytesMessage(peer, message));
  }

  @Override
  public void close() {
    requireNonNull(channel).close();
  }
}
