package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Profile.Kind;

/** A measurement that can be chosen. Each gives one or more {@link Figure}s. */
enum Row {
  BULK,
  /** The last one of Erlang and NATS, because it leaves their link full. */
  CRITICAL,
  LIGHT,
  STREAM,
  BURST,
  FADES,
  POSITIONS,
  IDLE,
  RELAY,
  OUTAGE,
  CATCH_UP,
  LEAF,
  QUIET_LEAF,
  FOLLOW,
  TLS_LEAF,
  TLS_FOLLOW,
  BASE,
  BUSY_BASE,
  DISK,
  OUTBOX,
  LARGE_OUTBOX,
  CHANNEL;

  /** Returns whether it only counts bytes or processor time, so that late packets do not matter. */
  boolean onlyCounts() {
    return switch (this) {
      case LEAF, QUIET_LEAF, FOLLOW, TLS_LEAF, TLS_FOLLOW, BASE, BUSY_BASE, DISK -> true;
      default -> false;
    };
  }

  boolean appliesTo(Contender contender, Profile link) {
    boolean steady = link.kind() == Kind.STEADY;
    boolean paired = contender == Contender.STARLING || contender == Contender.TCP;
    boolean bridged = contender == Contender.STARLING || contender == Contender.MOSQUITTO;
    return switch (this) {
      case BULK, CRITICAL -> steady && contender != Contender.MOSQUITTO;
      case LEAF, QUIET_LEAF, FOLLOW, OUTBOX, LARGE_OUTBOX -> bridged && link.equals(Profile.MOBILE);
      case BASE -> bridged && link.kind() == Kind.FAST;
      case BUSY_BASE -> contender == Contender.STARLING && link.kind() == Kind.FAST;
      case TLS_LEAF, TLS_FOLLOW, DISK ->
          contender == Contender.STARLING && link.equals(Profile.MOBILE);
      case CHANNEL -> contender == Contender.STARLING && link.equals(Profile.RADIO);
      case LIGHT, STREAM -> paired && !steady && link.kind() != Kind.FAST;
      case BURST -> paired && (steady || link.kind() == Kind.FAST);
      case FADES -> paired && steady;
      case POSITIONS, IDLE, RELAY, OUTAGE, CATCH_UP -> contender == Contender.STARLING && steady;
    };
  }
}
