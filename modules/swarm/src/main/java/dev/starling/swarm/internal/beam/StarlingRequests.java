package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Commander;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TopicSubscription;
import dev.starling.swarm.internal.host.ClientInbox;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests of BEAM nodes to the registered process {@code starling}, which are also functions
 * of the module {@code starling}. {@code docs/reference/beam-api.md} describes them.
 */
public final class StarlingRequests {
  private static final Atom DATA = Atom.of("data");
  private static final Atom ERROR = Atom.of("error");
  private static final Atom MISSED = Atom.of("missed");
  private static final Atom UNKNOWN = Atom.of("unknown");
  private static final Atom STARLING = Atom.of("starling");
  private static final Atom WAIT = Atom.of("wait");

  private final LocalSwarm swarm;
  private final Subscribers subscribers;
  private final Executor reads;
  private final MapRequests maps;
  private final CollectionRequests collections;
  private final TagRequests tags;
  private final TopicRequests topics;
  private final RightfulSubscriptions rightful;

  public StarlingRequests(LocalSwarm swarm, Subscribers subscribers, Executor reads) {
    this.swarm = swarm;
    this.subscribers = subscribers;
    this.reads = reads;
    this.maps = new MapRequests(swarm.shared());
    this.collections = new CollectionRequests(swarm.shared(), reads);
    this.tags = new TagRequests(swarm.monitor(), reads);
    this.topics = new TopicRequests(swarm, reads);
    this.rightful = new RightfulSubscriptions(swarm.permissions());
  }

  /** Closes the subscriptions of nodes that have lost the right to them. Call on the event loop. */
  public void handleRightsChanged() {
    rightful.handleRightsChanged();
  }

  /** Adds all requests to {@code requests}. */
  public void addTo(Requests requests) {
    requests
        .query("get", 2, this::get)
        .queryAsync("all", 1, args -> all(args, ""))
        .queryAsync("all", 2, args -> all(args, args.name(1)))
        .command(Right.WRITE, "put", 3, this::put)
        .command(
            Right.WRITE, "put", 4, args -> maps.putWithLifeTime(args).thenApply(done -> Atom.OK))
        .command(Right.WRITE, "delete", 2, this::delete)
        .query("commander", 0, args -> commander(swarm.topology().commander().orElse(null)))
        .command(
            Right.SEND,
            "send",
            3,
            args -> send(args).outcome().thenApply(StarlingRequests::outcome))
        .command(Right.SEND, "send", 4, this::sendAndWait)
        .queryAsync("subscribe", 2, this::subscribe)
        .query("unsubscribe", 2, this::unsubscribe);
    collections.addTo(requests);
    tags.addTo(requests);
    topics.addTo(requests);
  }

  private Term get(RequestArguments args) {
    if (maps.isMap(args)) {
      return maps.get(args);
    }
    Value.Dictionary value =
        swarm.overlay().snapshot().get(args.constant(0, OverlayKind.class), args.name(1));
    return value == null ? ERROR : TupleTerm.of(Atom.OK, ValueCodec.toTerm(value));
  }

  private CompletionStage<Term> all(RequestArguments args, String prefix) {
    if (maps.isMap(args)) {
      return maps.all(args, prefix, reads);
    }
    OverlayKind kind = args.constant(0, OverlayKind.class);
    // Counting tells the caller's locks of this read, which runs on another thread.
    var unused = swarm.overlay().size(kind);
    OverlaySnapshot snapshot = swarm.overlay().snapshot();
    return CompletableFuture.supplyAsync(() -> all(snapshot, kind, prefix), reads);
  }

  private static Term all(OverlaySnapshot snapshot, OverlayKind kind, String prefix) {
    Map<Term, Term> entries = new TreeMap<>(Terms.KEY_ORDER);
    snapshot.forEach((key, value) -> {
      if (key.kind() == kind && key.id().startsWith(prefix)) {
        entries.put(BinaryTerm.utf8(key.id()), ValueCodec.toTerm(value));
      }
    });
    return new MapTerm(entries);
  }

  private CompletionStage<Term> put(RequestArguments args) {
    if (maps.isMap(args)) {
      return maps.put(args).thenApply(done -> Atom.OK);
    }
    Overlay overlay = swarm.overlay().withAck(args.ack(), args.timeout());
    String id = args.name(1);
    Value.Dictionary value = args.map(2);
    CompletionStage<?> written =
        switch (args.constant(0, OverlayKind.class)) {
          case ENTITY -> overlay.updateEntity(id, value);
          case WAYPOINT -> overlay.addWaypoint(RaxolRecords.withId(id, value));
          case ANNOTATION -> overlay.addAnnotation(id, value);
        };
    return written.thenApply(done -> Atom.OK);
  }

  private CompletionStage<Term> delete(RequestArguments args) {
    if (maps.isMap(args)) {
      return maps.delete(args).thenApply(done -> Atom.OK);
    }
    Overlay overlay = swarm.overlay().withAck(args.ack(), args.timeout());
    String id = args.name(1);
    CompletionStage<Boolean> removed =
        switch (args.constant(0, OverlayKind.class)) {
          case ENTITY -> overlay.removeEntity(id);
          case WAYPOINT -> overlay.removeWaypoint(id);
          case ANNOTATION -> overlay.removeAnnotation(id);
        };
    return removed.thenApply(done -> Atom.OK);
  }

  private static Term commander(@Nullable Commander commander) {
    return commander == null
        ? Atom.NIL
        : MapTerm.of(
            Atom.of("node"), Atom.of(commander.node()), Atom.of("token"), token(commander.token()));
  }

  /** Erlang orders these tuples in the same way as Java orders tokens. */
  static Term token(Token token) {
    return TupleTerm.of(
        IntegerTerm.of(token.term()), IntegerTerm.of(token.birth()), Atom.of(token.node()));
  }

  /** It needs no timeout, since each message has its final outcome by the critical deadline. */
  private CompletionStage<Term> sendAndWait(RequestArguments args) {
    if (!args.term(3).equals(WAIT)) {
      throw args.wrong(3, "the atom wait");
    }
    return send(args).completion().thenApply(StarlingRequests::outcome);
  }

  private Dispatch send(RequestArguments args) {
    return Speakers.send(
        swarm, args.node(), args.name(0), args.value(1), args.constant(2, Priority.class));
  }

  private static Term outcome(SendOutcome outcome) {
    return outcome.reason() == null
        ? Atom.OK
        : TupleTerm.of(ERROR, RequestArguments.lowerCase(outcome.reason()));
  }

  /** What a process can subscribe to. */
  private enum Topic {
    DATA,
    COMMANDER,
    NODES,
    MESSAGES
  }

  private CompletionStage<Term> subscribe(RequestArguments args) {
    Term topic = args.term(0);
    Subscription subscription =
        subscribers.<Term>add(
            topic, args.pid(1), events -> source(args, events), StarlingRequests::event);
    return subscription instanceof TopicSubscription pending
        ? pending.announced().thenApply(done -> Atom.OK)
        : CompletableFuture.completedFuture(Atom.OK);
  }

  private Term unsubscribe(RequestArguments args) {
    if (!(args.term(0) instanceof TupleTerm)) {
      args.constant(0, Topic.class);
    }
    subscribers.remove(args.term(0), args.pid(1));
    return Atom.OK;
  }

  private Subscription source(RequestArguments args, Consumer<Term> events) {
    Consumer<SwarmEvent> listener =
        event -> {
          Term content = content(event);
          if (content != null) {
            events.accept(content);
          }
        };
    if (args.term(0) instanceof TupleTerm tuple) {
      if (tuple.arity() == 2 && tuple.get(0).equals(TagRequests.TAGS)) {
        return tags.watch(tuple.get(1), events);
      } else if (tuple.arity() == 2 && tuple.get(0).equals(TopicRequests.TOPIC)) {
        return topic(args, tuple, false, events);
      } else if (tuple.arity() == 2 && tuple.get(0).equals(Via.TAG)) {
        return sourceWithVia(args, tuple.get(1), events);
      } else if (tuple.arity() == 3 && tuple.get(0).equals(DATA)) {
        var parts =
            new RequestArguments(args.node(), args.caller(), tuple.elements().subList(1, 3));
        return swarm.events().subscribe(changesOf(parts), listener);
      }
      throw args.wrong(0, "an atom, {data, Kind, Prefix}, {tags, Map} or {topic, Name}");
    }
    Topic topic = args.constant(0, Topic.class);
    return switch (topic) {
      case DATA ->
          swarm
              .events()
              .subscribe(
                  event ->
                      event instanceof SwarmEvent.OverlayChanged
                          || event instanceof SwarmEvent.SharedChanged,
                  listener);
      case COMMANDER -> swarm.topology().subscribe(listener);
      case NODES -> swarm.monitor().subscribe(listener);
      case MESSAGES -> messages(args, events, listener);
    };
  }

  /** The arguments are a map or a kind of the overlay, and a prefix. */
  private Predicate<SwarmEvent> changesOf(RequestArguments args) {
    String prefix = args.name(1);
    if (maps.isMap(args)) {
      String name = args.name(0);
      SharedKey.checkName(name);
      return event ->
          event instanceof SwarmEvent.SharedChanged change
              && change.kind() == SharedKind.MAP
              && change.collection().equals(name)
              && change.key().startsWith(prefix);
    }
    OverlayKind kind = args.constant(0, OverlayKind.class);
    return event ->
        event instanceof SwarmEvent.OverlayChanged change
            && change.kind() == kind
            && change.id().startsWith(prefix);
  }

  private Subscription sourceWithVia(RequestArguments args, Term topic, Consumer<Term> events) {
    if (topic instanceof TupleTerm tuple
        && tuple.arity() == 2
        && tuple.get(0).equals(TopicRequests.TOPIC)) {
      return topic(args, tuple, true, events);
    } else if (!topic.equals(RequestArguments.lowerCase(Topic.MESSAGES))) {
      throw args.wrong(0, "{via, messages} or {via, {topic, Name}}");
    }
    return messages(
        args,
        events,
        event -> {
          Term content = Objects.requireNonNull(content(event));
          events.accept(
              event instanceof SwarmEvent.MessageReceived message
                  ? Via.wrap(Comms.via(message), content)
                  : content);
        });
  }

  private Subscription topic(
      RequestArguments args, TupleTerm topic, boolean withVia, Consumer<Term> events) {
    return rightful.open(
        args.node(),
        false,
        () -> topics.listen(topic.get(1), withVia, events),
        () -> events.accept(TupleTerm.of(MISSED, topic, UNKNOWN)));
  }

  private Subscription messages(
      RequestArguments args, Consumer<Term> events, Consumer<SwarmEvent> listener) {
    return rightful.open(
        args.node(),
        true,
        () -> messages(listener),
        () -> events.accept(TupleTerm.of(MISSED, UNKNOWN)));
  }

  /**
   * Critical messages count as handled when they wait for the subscriber. So it first gets those
   * that have waited for a handler, whose events are usually over.
   */
  private Subscription messages(Consumer<SwarmEvent> listener) {
    Set<Long> backlog = new HashSet<>();
    Subscription events =
        swarm
            .events()
            .subscribe(
                event ->
                    event instanceof SwarmEvent.MessageReceived message
                        && !backlog.contains(message.number()),
                listener);
    swarm
        .loop()
        .input((core, now) -> {
          for (SwarmEvent.MessageReceived message : core.comms().unhandled()) {
            swarm.events().emitTo(events, message);
            backlog.add(message.number());
          }
        });
    Subscription handler = ((ClientInbox.Source) swarm.comms()).confirmForSubscriber();
    return () -> {
      handler.close();
      events.close();
    };
  }

  /** Returns the message that tells a process of an event. */
  static Term event(Term content) {
    return TupleTerm.of(STARLING, content);
  }

  private @Nullable Term content(SwarmEvent event) {
    if (event instanceof SwarmEvent.OverlayChanged change) {
      Term kind = RequestArguments.lowerCase(change.kind());
      Term id = BinaryTerm.utf8(change.id());
      Value.Dictionary value = change.after();
      return value == null
          ? TupleTerm.of(Atom.of("delete"), kind, id)
          : TupleTerm.of(Atom.of("put"), kind, id, ValueCodec.toTerm(value));
    } else if (event instanceof SwarmEvent.SharedChanged change) {
      return collections.message(change);
    } else if (event instanceof SwarmEvent.CommanderChanged change) {
      return TupleTerm.of(Atom.of("commander"), commander(change.to()));
    } else if (event instanceof SwarmEvent.NodeUp up) {
      return TupleTerm.of(Atom.of("up"), Atom.of(up.node()));
    } else if (event instanceof SwarmEvent.NodeDown down) {
      return TupleTerm.of(Atom.of("down"), Atom.of(down.node()));
    } else if (event instanceof SwarmEvent.MessageReceived message) {
      Priority priority = message.priority();
      return TupleTerm.of(
          Atom.of("message"),
          Atom.of(message.from()),
          priority == null ? Atom.NIL : RequestArguments.lowerCase(priority),
          ValueCodec.toTerm(message.body()));
    } else if (event instanceof SwarmEvent.EventsMissed missed) {
      return TupleTerm.of(MISSED, IntegerTerm.of(missed.count()));
    }
    return null;
  }
}
