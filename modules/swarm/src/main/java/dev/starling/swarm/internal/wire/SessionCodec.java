package dev.starling.swarm.internal.wire;

import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.ProtocolNumber;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.SessionMessage.Hello;
import dev.starling.core.message.SessionMessage.Leave;
import dev.starling.core.message.SessionMessage.Ping;
import dev.starling.core.message.SessionMessage.Pong;
import dev.starling.core.message.SessionMessage.Probe;
import dev.starling.core.message.SessionMessage.Probed;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The format of session messages, which {@code docs/internals/protocols/starling.md} describes. */
final class SessionCodec {
  static final int MAX_FEATURES = 64;

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(Hello.class, "hello", SessionCodec::encodeHello, SessionCodec::hello),
          MessageType.of(
              Ping.class,
              "ping",
              SessionCodec::encodePing,
              in -> new Ping(in.integer("seq"), in.integerOrZero("rtt"))),
          MessageType.of(
              SessionMessage.Crowd.class,
              "crowd",
              (crowd, out) -> {
                out.put("links", crowd.links());
                out.put("share", crowd.share());
              },
              in -> new SessionMessage.Crowd(in.integer("links"), in.integer("share"))),
          MessageType.of(
              Pong.class,
              "pong",
              (pong, out) -> out.put("seq", pong.sequence()),
              in -> new Pong(in.integer("seq"))),
          MessageType.of(
              Probe.class,
              "probe",
              (probe, out) -> out.put("target", probe.target()),
              in -> new Probe(in.text("target"))),
          MessageType.of(
              Probed.class,
              "probed",
              (probed, out) -> out.put("target", probed.target()),
              in -> new Probed(in.text("target"))),
          MessageType.of(
              SessionMessage.Started.class,
              "started",
              (started, out) -> out.put("incarnation", started.incarnation()),
              in -> new SessionMessage.Started(in.integer("incarnation"))),
          MessageType.of(
              SessionMessage.Twin.class,
              "twin",
              (twin, out) -> {},
              in -> new SessionMessage.Twin()),
          MessageType.of(
              SessionMessage.Forget.class,
              "forget",
              (forget, out) -> out.put("target", forget.target()),
              in -> new SessionMessage.Forget(in.text("target"))),
          MessageType.of(
              SessionMessage.Refused.class,
              "refused_by_rights",
              (refused, out) -> out.put("reason", refused.reason()),
              in -> new SessionMessage.Refused(in.text("reason"))),
          MessageType.of(Leave.class, "leave", (leave, out) -> {}, in -> new Leave()));

  private SessionCodec() {}

  private static void encodePing(Ping ping, FieldWriter out) {
    if (ping.rttMicros() > 0) {
      out.put("rtt", ping.rttMicros());
    }
    out.put("seq", ping.sequence());
  }

  private static void encodeHello(Hello hello, FieldWriter out) {
    out.put("incarnation", hello.incarnation());
    hello.seen().ifPresent(seen -> out.put("seen", seen));
    out.put("protocol", hello.protocol());
    out.put("release", hello.release());
    out.put("features", hello.features());
    if (!hello.swarm().isEmpty()) {
      out.put("swarm", hello.swarm());
    }
    LabelRecord labels = hello.labels();
    if (labels != null) {
      out.put("labels", LabelCodec.encode(labels));
    }
    LeafPace leaf = hello.leaf();
    if (leaf != null) {
      out.put("leaf", encode(leaf));
    }
    out.put("versions", ListTerm.of(IntegerTerm.of(MessageCodec.VERSION)));
  }

  /** Returns the protocol versions that the sender of a hello supports. */
  static List<Long> versions(FieldReader in, IntegerTerm version) throws FieldException {
    List<Long> versions = new ArrayList<>();
    if (in.get("versions") instanceof ListTerm list) {
      for (Term element : bounded("versions", list)) {
        versions.add(FieldReader.integer("versions", element));
      }
    } else {
      versions.add(FieldReader.integer("version", version));
    }
    return versions;
  }

  private static Hello hello(FieldReader in) throws FieldException {
    List<String> features = new ArrayList<>();
    if (in.get("features") instanceof ListTerm list) {
      for (Term element : bounded("features", list)) {
        features.add(FieldReader.text("features", element));
      }
    }
    OptionalLong seen =
        in.get("seen") == null ? OptionalLong.empty() : OptionalLong.of(in.integer("seen"));
    String swarm = in.get("swarm") == null ? "" : in.text("swarm");
    Term labels = in.get("labels");
    Term leaf = in.get("leaf");
    long protocol = in.get("protocol") == null ? ProtocolNumber.UNNUMBERED : in.integer("protocol");
    if (protocol != (int) protocol) {
      throw new FieldException("protocol has more than 32 bits");
    }
    return new Hello(
        (int) protocol,
        in.integer("incarnation"),
        seen,
        in.text("release"),
        features,
        swarm,
        labels == null ? null : LabelCodec.record(labels),
        leaf == null ? null : pace(leaf));
  }

  static Term encode(LeafPace pace) {
    return TupleTerm.of(
        millis(pace.pingInterval()),
        millis(pace.suspectAfter()),
        millis(pace.downAfter()),
        millis(pace.syncInterval()));
  }

  static LeafPace pace(Term term) throws FieldException {
    TupleTerm millis = FieldReader.tuple("leaf", term, 4);
    return new LeafPace(
        Duration.ofMillis(FieldReader.integer("ping", millis.get(0))),
        Duration.ofMillis(FieldReader.integer("suspect", millis.get(1))),
        Duration.ofMillis(FieldReader.integer("down", millis.get(2))),
        Duration.ofMillis(FieldReader.integer("sync", millis.get(3))));
  }

  private static Term millis(Duration interval) {
    return IntegerTerm.of(interval.toMillis());
  }

  private static List<Term> bounded(String key, ListTerm list) throws FieldException {
    if (list.size() > MAX_FEATURES) {
      throw new FieldException(
          key + " has " + list.size() + " elements, at most " + MAX_FEATURES + " are read");
    }
    return list.elements();
  }
}
