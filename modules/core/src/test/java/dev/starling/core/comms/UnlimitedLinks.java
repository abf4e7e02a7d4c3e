package dev.starling.core.comms;

import dev.starling.core.link.Links;
import dev.starling.core.link.Source;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.Now;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Links that take everything as soon as a source has it. */
final class UnlimitedLinks implements Links {
  boolean writing;

  private final Map<Lane, Source> sources = new EnumMap<>(Lane.class);
  private final Supplier<Now> clock;
  private final BiConsumer<String, Message> network;

  UnlimitedLinks(Supplier<Now> clock, BiConsumer<String, Message> network) {
    this.clock = clock;
    this.network = network;
  }

  @Override
  public void pullFrom(Lane lane, Source source) {
    sources.put(lane, source);
  }

  @Override
  public void wake(String node, Lane lane) {
    Source source = sources.get(lane);
    for (Message next = source.poll(clock.get(), node, lane, 16_384);
        next != null;
        next = source.poll(clock.get(), node, lane, 16_384)) {
      network.accept(node, next);
    }
  }

  @Override
  public void wakeBulk(String node) {
    wake(node, Lane.STATE);
  }

  @Override
  public void pull(Now now, String node) {}

  @Override
  public void sendLater(String node, Message message) {
    network.accept(node, message);
  }

  @Override
  public boolean isWriting(String node, Lane lane) {
    return writing;
  }

  @Override
  public int pieceBytes(String node) {
    return Integer.MAX_VALUE;
  }

  @Override
  public boolean isIdle(String node) {
    return true;
  }

  @Override
  public void letPass(String node, Lane lane) {}

  @Override
  public long clockMillis(Now now) {
    return 0;
  }

  @Override
  public long handleDated(Now now, String node, long atMillis) {
    return 0;
  }

  @Override
  public long sharingMillis(String node, long bytes) {
    return 0;
  }

  @Override
  public long sendingMillis(String node, long bytes) {
    return 0;
  }

  @Override
  public long steadyNanos(String node, long pingNanos) {
    return pingNanos;
  }

  @Override
  public void hurryDigest(String node) {}

  @Override
  public boolean isCrowded(String node) {
    return false;
  }

  @Override
  public void checkListener(String node, long check) {}
}
