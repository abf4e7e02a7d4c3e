package dev.starling.benchmarks.links;

import dev.starling.core.api.Priority;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Messages of random bytes that begin with an id. Their receiver counts and reports them. */
final class Notes {
  private static final int UNREPORTED = -1;

  interface Sender {
    void send(Priority priority, byte[] note) throws IOException;
  }

  private final AtomicLong receivedBytes = new AtomicLong();

  /**
   * {@code notes PRIORITY COUNT BYTES ID}: for the last one, the receiver says {@code arrived-ID}.
   */
  static long send(List<String> arguments, Sender sender) throws IOException {
    Priority priority = Priority.valueOf(arguments.get(0));
    int bytes = Integer.parseInt(arguments.get(2));
    for (int left = Integer.parseInt(arguments.get(1)); left > 0; left--) {
      sender.send(
          priority, note(bytes, left == 1 ? Integer.parseInt(arguments.get(3)) : UNREPORTED));
    }
    return 0;
  }

  /** Returns a note that is only counted. */
  static byte[] filler(int bytes) {
    return note(bytes, UNREPORTED);
  }

  private static byte[] note(int bytes, int id) {
    byte[] note = Node.random(bytes);
    ByteBuffer.wrap(note).putInt(id);
    return note;
  }

  void receive(byte[] note) {
    receivedBytes.addAndGet(note.length);
    int id = ByteBuffer.wrap(note).getInt();
    if (id != UNREPORTED) {
      Node.say("arrived-" + id, 0);
    }
  }

  /** Answers {@code noted}. */
  long receivedBytes() {
    return receivedBytes.get();
  }
}
