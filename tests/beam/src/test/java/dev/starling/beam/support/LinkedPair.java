package dev.starling.beam.support;

import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Two processes whose connection goes through a {@link ShapedLink}. Process {@code a} has dialed
 * {@code b}.
 */
public final class LinkedPair implements AutoCloseable {
  public static final String B = "b@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(60);

  final Epmd epmd;
  public final ShapedLink link;
  public final OverlayProcess a;
  private final int distPort;
  private final OverlayProcess.Times times;
  private final EpmdEntry entry;
  private OverlayProcess b;

  public LinkedPair(OverlayProcess.Times times, int bufferBytes) throws IOException {
    this(times, bufferBytes, unchanged -> {});
  }

  /**
   * @param prepare sets up the link before the nodes connect
   */
  public LinkedPair(OverlayProcess.Times times, int bufferBytes, Consumer<ShapedLink> prepare)
      throws IOException {
    this.times = times;
    distPort = Ports.free();
    epmd = Epmd.start();
    link = new ShapedLink(distPort, bufferBytes);
    prepare.accept(link);
    entry = EpmdEntry.register(epmd.port(), "b", link.port(), false);
    b = OverlayProcess.startAt(distPort, "b", times);
    a = OverlayProcess.start("a", epmd.port(), times);
    a.act("connect " + B);
    Await.until(
        "both are members and have measured each other",
        SOON,
        () ->
            List.of(a, b).stream().allMatch(each -> each.number("healthy") == 1)
                && a.ask("link " + B).contains("rttNanos=OptionalLong["));
  }

  public OverlayProcess b() {
    return b;
  }

  /** Kills {@code b}. */
  public void killB() {
    b.kill();
  }

  /** Starts {@code b} again. */
  public void startB() throws IOException {
    b = OverlayProcess.startAt(distPort, "b", times);
  }

  public void awaitQuality(String quality, Duration bound) {
    try {
      Await.until("the link is " + quality, bound, () -> a.ask("quality " + B).equals(quality));
    } catch (AssertionError e) {
      throw new AssertionError(a.ask("link " + B), e);
    }
  }

  @Override
  public void close() throws IOException {
    a.close();
    b.close();
    entry.close();
    link.close();
    epmd.close();
  }
}
