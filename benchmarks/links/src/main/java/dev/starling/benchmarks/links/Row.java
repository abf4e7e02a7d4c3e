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
  CATCH_UP;

  boolean appliesTo(Contender contender, Profile link) {
    boolean steady = link.kind() == Kind.STEADY;
    boolean paired = contender == Contender.STARLING || contender == Contender.TCP;
    return switch (this) {
      case BULK, CRITICAL -> steady;
      case LIGHT, STREAM -> paired && !steady && link.kind() != Kind.FAST;
      case BURST -> paired && (steady || link.kind() == Kind.FAST);
      case FADES -> paired && steady;
      case POSITIONS, IDLE, RELAY, OUTAGE, CATCH_UP -> contender == Contender.STARLING && steady;
    };
  }
}
