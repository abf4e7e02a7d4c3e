package dev.starling.benchmarks.links;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A link. Rate, loss, jitter and buffer apply to each direction.
 *
 * @param bulkBytes what TCP carries in about half a minute
 * @param recording replaces the rate, which is then its mean
 */
record Profile(
    String name,
    Kind kind,
    int bytesPerSecond,
    int roundTripMillis,
    double loss,
    int bufferBytes,
    int bulkBytes,
    Jitter jitter,
    @Nullable Recording recording) {
  /** Decides which rows run on a link. */
  enum Kind {
    STEADY,
    /** Steady, and so fast that a burst takes round trips rather than time on the wire. */
    FAST,
    JITTER,
    DOWNLOAD,
    RECORDED
  }

  /** The range of a further delay. */
  record Jitter(int leastMillis, int mostMillis) {
    static final Jitter NONE = new Jitter(0, 0);
  }

  static final int PACKET_BYTES = 1500;

  static final Profile RADIO = steady("radio", 8_000, 200, 0, 64_000, 240_000);
  static final Profile MOBILE = steady("mobile", 125_000, 80, 0, 125_000, 3_600_000);
  static final Profile SATELLITE = steady("satellite", 125_000, 600, 0.02, 125_000, 800_000);

  static final List<Profile> BUILT_IN =
      List.of(
          RADIO,
          MOBILE,
          SATELLITE,
          RADIO.withJitter(0, 1_000),
          MOBILE.withJitter(5, 100),
          SATELLITE.withJitter(0, 300),
          steady("wifi", 1_250_000, 4, 0, 250_000, 36_000_000).withJitter(5, 100),
          RADIO.withDownload(),
          MOBILE.withDownload(),
          SATELLITE.withDownload(),
          new Profile(
              "fast", Kind.FAST, 6_250_000, 80, 0, 1_000_000, 180_000_000, Jitter.NONE, null));

  private static Profile steady(
      String name, int rate, int millis, double loss, int buffer, int bulk) {
    return new Profile(name, Kind.STEADY, rate, millis, loss, buffer, bulk, Jitter.NONE, null);
  }

  /** Recordings have no buffer, and most have no delay, so these are chosen here. */
  static Profile recorded(String name, Recording recording) {
    int rate = recording.up().meanBytesPerSecond();
    int buffer = Math.max(250_000, rate / 8);
    return new Profile(
        name,
        Kind.RECORDED,
        rate,
        recording.meanRoundTripMillis(),
        0,
        buffer,
        0,
        Jitter.NONE,
        recording);
  }

  Profile withJitter(int leastMillis, int mostMillis) {
    return variant(Kind.JITTER, new Jitter(leastMillis, mostMillis));
  }

  private Profile withDownload() {
    return variant(Kind.DOWNLOAD, jitter);
  }

  private Profile variant(Kind other, Jitter delay) {
    String title = name + "-" + Main.word(other);
    return new Profile(
        title, other, bytesPerSecond, roundTripMillis, loss, bufferBytes, bulkBytes, delay, null);
  }

  int meanRoundTripMillis() {
    return roundTripMillis + jitter.leastMillis() + jitter.mostMillis();
  }

  /** Returns the round trip plus the time that the link needs for these bytes. */
  double limitMillis(int bytes) {
    return roundTripMillis + 1000.0 * bytes / bytesPerSecond;
  }
}
