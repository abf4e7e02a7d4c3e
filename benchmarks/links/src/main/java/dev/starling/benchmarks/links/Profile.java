package dev.starling.benchmarks.links;

/** A kind of link. Rate, loss and buffer apply to each direction. */
enum Profile {
  RADIO(8_000, 200, 0, 64_000, 240_000),
  MOBILE(125_000, 80, 0, 125_000, 3_600_000),
  SATELLITE(125_000, 600, 0.02, 125_000, 800_000);

  static final int PACKET_BYTES = 1500;

  final int bytesPerSecond;
  final int roundTripMillis;
  final double loss;
  final int bufferBytes;

  /** What TCP carries in about half a minute. */
  final int bulkBytes;

  Profile(int bytesPerSecond, int roundTripMillis, double loss, int bufferBytes, int bulkBytes) {
    this.bytesPerSecond = bytesPerSecond;
    this.roundTripMillis = roundTripMillis;
    this.loss = loss;
    this.bufferBytes = bufferBytes;
    this.bulkBytes = bulkBytes;
  }

  /** Returns the round trip plus the time that the link needs for these bytes. */
  double limitMillis(int bytes) {
    return roundTripMillis + 1000.0 * bytes / bytesPerSecond;
  }
}
