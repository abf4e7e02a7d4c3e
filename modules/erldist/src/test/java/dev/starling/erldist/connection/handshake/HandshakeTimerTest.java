package dev.starling.erldist.connection.handshake;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeTimerTest {
  @ParameterizedTest
  @CsvSource({"1,20", "100,160"})
  void progressExtendsAHandshakeUpToItsBound(int bytesPerSecond, int expectedSeconds) {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    AtomicBoolean timedOut = new AtomicBoolean();
    Duration timeout = Duration.ofSeconds(20);
    HandshakeTimer.start(channel, timeout, timeout, () -> timedOut.set(true));

    int seconds = 0;
    for (; !timedOut.get() && seconds < 1_000; seconds++) {
      channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytesPerSecond]));
      channel.advanceTimeBy(1, TimeUnit.SECONDS);
      channel.runPendingTasks();
    }

    assertEquals(expectedSeconds, seconds);
    channel.finishAndReleaseAll();
  }
}
