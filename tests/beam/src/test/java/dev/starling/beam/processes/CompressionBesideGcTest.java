package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Command;
import dev.starling.beam.support.JavaCommand;
import dev.starling.core.message.Lane;
import dev.starling.swarm.internal.wire.BundleReader;
import dev.starling.swarm.internal.wire.BundleWriter;
import dev.starling.swarm.internal.wire.Compressors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.zip.DataFormatException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thread that holds up the garbage collector can make others run out of memory. */
@Tag("full")
class CompressionBesideGcTest {
  private static final String WARM = "all classes are loaded";

  @Test
  void compressionDoesNotHoldUpTheCollector() {
    List<String> command = JavaCommand.with("-Xlog:gc");
    command.add(Compressing.class.getName());
    String output = Command.run(command.toArray(String[]::new));
    String log = output.substring(output.indexOf(WARM));
    assertFalse(log.contains("GCLocker"), log);
    assertTrue(log.contains("Pause Full (System.gc())"), log);
  }

  /** Collects garbage while another thread writes and reads compressed bundles. */
  static final class Compressing implements BundleReader.Messages {
    public static void main(String[] arguments) throws InterruptedException {
      // Reading a class from a jar holds up the collector, too.
      CompletableFuture.runAsync(() -> exchange(2)).join();
      System.out.println(WARM);
      CompletableFuture<Void> exchanging = CompletableFuture.runAsync(() -> exchange(300));
      do {
        System.gc();
        // Waits for nothing: it lets the other thread compress between two collections.
        Thread.sleep(10);
      } while (!exchanging.isDone());
      exchanging.join();
    }

    private static void exchange(int messages) {
      byte[] noise = new byte[40_000];
      new Random(1).nextBytes(noise);
      Queue<byte[]> bundles = new ArrayDeque<>();
      BundleWriter writer = new BundleWriter(bundles::add, false, new Compressors(0));
      BundleReader reader = new BundleReader(noise.length);
      writer.setCompressing(true);
      try {
        for (int i = 0; i < messages; i++) {
          writer.write(Lane.STATE, Unpooled.wrappedBuffer(noise), noise.length);
          writer.flush();
          while (!bundles.isEmpty()) {
            reader.read(bundles.remove(), new Compressing());
          }
        }
      } catch (DataFormatException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void received(Lane lane, ByteBuf message) {}

    @Override
    public void lost(Lane lane) {
      throw new AssertionError(lane);
    }
  }
}
