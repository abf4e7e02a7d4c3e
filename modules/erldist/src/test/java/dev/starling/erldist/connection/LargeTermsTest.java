package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.DeflaterOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LargeTermsTest {
  private static final int MESSAGES = 20;

  /** Long enough for the next message to be decoded meanwhile. */
  private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  @Test
  void timersRunBetweenLargeMessages() throws Exception {
    CompletableFuture<Integer> messagesBeforeTimer = new CompletableFuture<>();
    RecordingHandler handler =
        new RecordingHandler() {
          @Override
          public void received(Connection connection, TupleTerm control, @Nullable Term payload) {
            super.received(connection, control, payload);
            EventExecutor loop = ThreadExecutorMap.currentExecutor();
            if (messages.size() == 1) {
              loop.schedule(
                  () -> messagesBeforeTimer.complete(messages.size()), 0, TimeUnit.NANOSECONDS);
            }
            loop.execute(LargeTermsTest::work);
          }
        };
    try (TestNode node = TestNode.startWithHandler("m@127.0.0.1", handler, options -> options);
        RawPeer peer = RawPeer.connect(node, "p@127.0.0.1")) {
      peer.sendHex(frame().repeat(MESSAGES));
      int before = messagesBeforeTimer.get(10, TimeUnit.SECONDS);
      assertTrue(before < 5, before + " messages were handled first");
    }
  }

  private static void work() {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < WORK_NANOS) {
      Thread.onSpinWait();
    }
  }

  /** The control message {@code {ok}}, and a compressed binary of 100,000 bytes. */
  private static String frame() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (DeflaterOutputStream out = new DeflaterOutputStream(compressed)) {
      out.write(ByteBuffer.allocate(5).put((byte) 'm').putInt(100_000).array());
      out.write(new byte[100_000]);
    }
    String content =
        "70 83 68 01 77 02 6f6b 83 50".replace(" ", "")
            + String.format("%08x", 100_005)
            + HexFormat.of().formatHex(compressed.toByteArray());
    return String.format("%08x", content.length() / 2) + content;
  }
}
