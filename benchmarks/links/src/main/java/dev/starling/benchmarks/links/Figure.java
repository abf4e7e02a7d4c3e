package dev.starling.benchmarks.links;

import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** A line of the table, and the limit that the link or a setting sets for it; NaN if none does. */
enum Figure {
  CRITICAL_IDLE("critical message on an idle link, p90, ms", Figure::messageMillis),
  CRITICAL_LOADED("critical message beside twice the link's rate, p90, ms", Figure::messageMillis),
  BULK("bulk data, kbit/s", link -> link.bytesPerSecond() / 125.0),
  STREAM("stream of HIGH messages, kbit/s", link -> link.bytesPerSecond() / 125.0),
  LIGHT_CRITICAL("CRITICAL messages that fit the link, one way, p90, ms", link -> Double.NaN),
  LIGHT_HIGH("HIGH messages that fit the link, one way, p90, ms", link -> Double.NaN),
  BURST_12_KB("12 kB after a pause, ms", link -> Double.NaN),
  BURST_100_KB("100 kB after a pause, ms", link -> Double.NaN),
  BURST_1_MB("1 MB after a pause, ms", link -> Double.NaN),
  LOST_MESSAGES("messages lost in outages of up to 20 s, per 1,000", link -> 0),
  FAILED_CALLS("calls that fail in these outages, per 1,000", link -> 0),
  AGE_1("age of 1 position, ms", link -> ageMillis(link, 1)),
  AGE_30("age of 30 positions, ms", link -> ageMillis(link, 30)),
  AGE_100("age of 100 positions, ms", link -> ageMillis(link, 100)),
  POSITION_BYTES("one position on the wire, bytes", link -> 150),
  IDLE_BYTES("idle link, bytes/s", link -> Double.NaN),
  CATCH_UP_BYTES("catching up with 10 changes, bytes", link -> 10 * StarlingNode.ENTRY_BYTES),
  RELAY("a relay takes over, ms", link -> Figure.SUSPECT_AFTER_MILLIS),
  SHORT_OUTAGE("data flow after a short outage, ms", link -> link.roundTripMillis() / 2.0),
  LONG_OUTAGE("data flow after a long outage, ms", link -> link.roundTripMillis() / 2.0),
  LEAF_BYTES("idle leaf with a keep-alive of 10 s, bytes/min", link -> Double.NaN),
  QUIET_LEAF_BYTES("idle leaf with a keep-alive of 60 s, bytes/min", link -> Double.NaN),
  FOLLOW_BYTES("leaf that follows 20 positions, bytes/s", link -> Double.NaN),
  SLOW_FOLLOW_BYTES("the same with a sync interval of 10 s, bytes/s", link -> Double.NaN),
  TLS_LEAF_BYTES("idle leaf with TLS and a keep-alive of 10 s, bytes/min", link -> Double.NaN),
  TLS_FOLLOW_BYTES("leaf with TLS that follows 20 positions, bytes/s", link -> Double.NaN),
  TLS_SLOW_FOLLOW_BYTES(
      "the same with TLS and a sync interval of 10 s, bytes/s", link -> Double.NaN),
  BASE_TIME(
      "base of 200 vehicles with a sync interval of 5 s, processor time, ms/s", link -> Double.NaN),
  BUSY_BASE_TIME("the same with the default interval, ms/s", link -> Double.NaN),
  BASE_MEMORY("resident memory of that base, MB", link -> Double.NaN),
  BASE_HEAP("live heap of that base, MB", link -> Double.NaN),
  VEHICLE_MEMORY("resident memory of a vehicle, MB", link -> Double.NaN),
  VEHICLE_HEAP("live heap of a vehicle, MB", link -> Double.NaN),
  DISK_PERCENT("written to disk for these positions, % of the records", link -> 100),
  STORE("storing 10,000 orders, µs for each", link -> Double.NaN),
  STORED_MEMORY("memory for 10,000 stored orders, bytes for each", link -> Double.NaN),
  DRAIN("delivering 10,000 stored orders, µs for each", Figure::orderMicros),
  FRESH("critical message beside 10,000 stored orders, p90, ms", Figure::messageMillis),
  LARGE_STORE("storing 100,000 orders, µs for each", link -> Double.NaN),
  LARGE_STORED_MEMORY("memory for 100,000 stored orders, bytes for each", link -> Double.NaN),
  LARGE_DRAIN("delivering 100,000 stored orders, µs for each", Figure::orderMicros),
  LARGE_FRESH("critical message beside 100,000 stored orders, p90, ms", Figure::messageMillis),
  CHANNEL_ORDER("order among six nodes with TLS on one channel, p90, ms", Figure::messageMillis),
  CHANNEL_IDLE("the same nodes when idle, bytes/s", Profile::bytesPerSecond);

  private static final int SUSPECT_AFTER_MILLIS = 5_000;
  private static final int SYNC_INTERVAL_MILLIS = 500;

  final String title;

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  final ToDoubleFunction<Profile> limit;

  Figure(String title, ToDoubleFunction<Profile> limit) {
    this.title = title;
    this.limit = limit;
  }

  /** Returns the contender with which Starling is compared; null to compare it with the limit. */
  @Nullable Contender yardstick() {
    return switch (this) {
      case BULK, STREAM, LIGHT_CRITICAL, LIGHT_HIGH, BURST_12_KB, BURST_100_KB, BURST_1_MB ->
          Contender.TCP;
      case LEAF_BYTES, QUIET_LEAF_BYTES, FOLLOW_BYTES, SLOW_FOLLOW_BYTES -> Contender.MOSQUITTO;
      case STORE, LARGE_STORE, STORED_MEMORY, LARGE_STORED_MEMORY, DRAIN, LARGE_DRAIN ->
          Contender.MOSQUITTO;
      case BASE_TIME, BASE_MEMORY, VEHICLE_MEMORY -> Contender.MOSQUITTO;
      default -> null;
    };
  }

  private static double messageMillis(Profile link) {
    return link.limitMillis(Node.CRITICAL_BYTES + Profile.PACKET_BYTES);
  }

  private static double orderMicros(Profile link) {
    return 1e6 * OutboxRows.ORDER_BYTES / link.bytesPerSecond();
  }

  private static double ageMillis(Profile link, int units) {
    return link.limitMillis(units * StarlingNode.POSITION_BYTES) + SYNC_INTERVAL_MILLIS;
  }
}
