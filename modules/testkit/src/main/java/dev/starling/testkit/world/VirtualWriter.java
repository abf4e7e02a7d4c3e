package dev.starling.testkit.world;

import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.LinkWriter;
import dev.starling.swarm.internal.text.ReadableText;
import dev.starling.swarm.internal.wire.BundleReader;
import dev.starling.swarm.internal.wire.BundleWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/** Writes to one simulated connection: single messages, or bundles with the production code. */
final class VirtualWriter implements LinkWriter {
  private final SimulatedProcess process;
  private final String target;
  private final @Nullable VirtualConnection connection;
  private final @Nullable BundleWriter bundles;
  private final BundleReader reader = new BundleReader(Integer.MAX_VALUE);

  /** Messages that the reader has yet to restore. They are decoded already. */
  private final Map<Lane, Queue<Codec.Frame>> written = new EnumMap<>(Lane.class);

  private long singleBytes;
  private boolean ended;

  VirtualWriter(SimulatedProcess process, String target, Format format) {
    this.process = process;
    this.target = target;
    this.connection = process.connections.get(target);
    this.bundles =
        format == Format.BUNDLES ? new BundleWriter(this::send, false, process.compressors) : null;
  }

  int unfinishedStateBytes() {
    return reader.unfinishedStateBytes();
  }

  @Override
  public int restBytes(Lane lane) {
    return bundles == null ? 0 : bundles.restBytes(lane);
  }

  @Override
  public void writeIn(Lane lane, Message message) {
    write(lane, message, Integer.MAX_VALUE);
  }

  @Override
  public boolean write(Message message, int maxBytes) {
    return write(message.lane(), message, maxBytes);
  }

  private boolean write(Lane lane, Message intended, int maxBytes) {
    Message message = process.sending(target, intended);
    if (message == null || connection == null) {
      return true;
    }
    Network network = process.world().network();
    Codec.Frame frame = network.encode(message);
    if (bundles == null) {
      singleBytes += BundleWriter.ENVELOPE_BYTES + frame.bytes().length;
      network.send(process, connection, List.of(frame), frame.bytes().length);
      return true;
    }
    written.computeIfAbsent(lane, none -> new ArrayDeque<>(2)).add(frame);
    process.flushLater(this);
    return bundles.write(lane, Unpooled.wrappedBuffer(frame.bytes()), maxBytes);
  }

  @Override
  public boolean resume(Lane lane, int maxBytes) {
    process.flushLater(this);
    return bundles == null || bundles.resume(lane, maxBytes);
  }

  @Override
  public void flush() {
    if (bundles != null) {
      bundles.flush();
    }
  }

  /** Reads a bundle at once, and sends the messages that it completes with its size. */
  private void send(byte[] bundle) {
    List<Codec.Frame> frames = new ArrayList<>(2);
    try {
      reader.read(
          bundle,
          new BundleReader.Messages() {
            @Override
            public void received(Lane lane, ByteBuf message) {
              Codec.Frame frame = written.getOrDefault(lane, new ArrayDeque<>(0)).remove();
              if (!Arrays.equals(ByteBufUtil.getBytes(message), frame.bytes())) {
                throw new AssertionError(
                    "a bundle has changed " + ReadableText.of(frame.message()));
              }
              frames.add(frame);
            }

            @Override
            public void lost(Lane lane) {
              throw new AssertionError("a bundle has lost a message of the lane " + lane);
            }
          });
    } catch (DataFormatException e) {
      throw new AssertionError("a bundle cannot be read", e);
    }
    if (connection != null && connection.isOpenAt(process)) {
      process.world().network().send(process, connection, frames, bundle.length);
    }
  }

  @Override
  public long writtenBytes() {
    return bundles == null ? singleBytes : bundles.writtenBytes();
  }

  @Override
  public long unsentBytes() {
    return connection == null ? 0 : connection.pendingBytes(process);
  }

  /** Returns the memory for compression to the node. */
  void end() {
    setSlow(false);
    ended = true;
  }

  @Override
  public void setCompressingControl(boolean compressing) {
    if (bundles != null) {
      bundles.setCompressingControl(compressing);
    }
  }

  /** Bytes cost nothing on other wires, and thousands of them would need too much memory. */
  @Override
  public void setSlow(boolean slow) {
    if (bundles != null && connection != null && !ended) {
      Wire wire = process.world().network().wire(process.host, connection.other(process).host);
      bundles.setCompressing(slow && wire.isShaped());
    }
  }
}
