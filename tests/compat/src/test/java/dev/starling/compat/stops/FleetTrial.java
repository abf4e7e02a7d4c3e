package dev.starling.compat.stops;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A truck and its depot send each other streams of stored messages, and the truck writes data. Both
 * end right after the last confirmation, and stay off for longer than half of the messages live.
 */
final class FleetTrial {
  private static final int MESSAGES = 80;
  private static final Duration SHORT_LIFE = Duration.ofSeconds(8);
  private static final String LAST = Integer.toString(MESSAGES - 1);

  private FleetTrial() {}

  private static String partnerOf(String name) {
    return name.equals("truck") ? "depot" : "truck";
  }

  private static SharedMap<String, String> readings(Swarm node) {
    return node.map("readings", String.class, String.class);
  }

  private static void handle(Site site, Swarm node, String name) {
    node.comms()
        .onMessage(message -> {
          String body = message.body().as(String.class);
          site.note(body.isEmpty() ? name + "-confirmed" : name + "-handled", body);
        });
  }

  /** The program of both processes. */
  static void work(Site site, Swarm node, String name) {
    String partner = Site.fullName(partnerOf(name));
    handle(site, node, name);
    node.subscribe(event -> {
      if (event instanceof SwarmEvent.NodeDown down) {
        site.note(name + "-saw", down.reason());
      } else if (event instanceof SwarmEvent.MessageReceived message
          && message.body().equals(Value.of(LAST))) {
        // A listener runs after the verdict has left, so this arrives behind it.
        node.comms().send(partner, Value.of(""), Priority.CRITICAL);
      }
    });
    site.note(name + "-started", "");
    if (name.equals("truck")) {
      site.awaitLine("depot-started");
      node.connect(partner).toCompletableFuture().join();
    }
    site.await(partner, () -> node.monitor().health(partner).isPresent());
    for (int i = 0; i < MESSAGES; i++) {
      String number = Integer.toString(i);
      Duration life = i % 2 == 0 ? Duration.ofHours(1) : SHORT_LIFE;
      String id = node.outbox().send(partner, Value.of(number), life).toCompletableFuture().join();
      site.note(name + "-sent", id);
      if (name.equals("truck")) {
        readings(node).put(number, "read").toCompletableFuture().join();
        site.note("written", number);
      }
      Site.pause(i < MESSAGES - 1 ? 50 : 0);
    }
    site.note(name + "-finished", "");
  }

  static List<Harm> run(Site site, Ending ending) throws IOException, InterruptedException {
    // If both crashed within seconds, neither would know that the last messages were handled.
    Ending ofDepot = ending == Ending.KILL ? Ending.CLOSE : ending;
    try (Program depot = new Program(site, "depot", ofDepot);
        Program truck = new Program(site, "truck", ending)) {
      for (String name : List.of("truck", "depot")) {
        site.awaitLine(name + "-finished");
        site.awaitLine(name + "-confirmed");
      }
      truck.end();
      if (ending != Ending.KILL) {
        site.awaitLine("depot-saw");
      }
      depot.end();
    }
    Site.pause(SHORT_LIFE.toMillis());
    List<Harm> harms = restart(site, ending);
    List<String> seen = site.lines("depot-saw");
    boolean looksCrashed = ending != Ending.KILL && !seen.equals(List.of(DownReason.LEFT.name()));
    harms.add(new Harm("departure of a leaf", 1, 0, 0, looksCrashed ? 1 : 0));
    return harms;
  }

  private static List<Harm> restart(Site site, Ending ending) {
    try (Swarm depot = site.start("depot");
        Swarm truck = site.start("truck")) {
      List<Stream> streams =
          List.of(new Stream(site, truck, "truck"), new Stream(site, depot, "depot"));
      // Out of range, a sender knows what it has stored. After a kill, the rest is still pending.
      Site.pause(1_500);
      streams.forEach(each -> each.look(ending == Ending.KILL));
      handle(site, truck, "truck");
      handle(site, depot, "depot");
      truck.connect(depot.self().name()).toCompletableFuture().join();
      site.await("the outcomes", () -> streams.stream().allMatch(Stream::hasEnded));
      truck.close(); // It passes its writes on first.
      List<Harm> harms = new ArrayList<>(List.of(streams.get(0).harm(), streams.get(1).harm()));
      List<String> written = site.lines("written");
      long lost = Harm.missing(written, List.copyOf(readings(depot).asMap().keySet()));
      harms.add(new Harm("unsent writes", written.size(), lost, 0, 0));
      return harms;
    }
  }

  /** The stored messages of one sender. */
  private static final class Stream {
    private final Site site;
    private final Swarm sender;
    private final String name;
    private final Set<String> delivered = new HashSet<>();
    private final Set<String> misreported = new HashSet<>();
    private boolean alarm;

    Stream(Site site, Swarm sender, String name) {
      this.site = site;
      this.sender = sender;
      this.name = name;
    }

    private List<String> handled() {
      return site.lines(partnerOf(name) + "-handled");
    }

    /** Reads all outcomes, as a program would that sends again what has not arrived. */
    void look(boolean mayBePending) {
      List<String> handled = handled();
      List<String> ids = site.lines(name + "-sent");
      for (int i = 0; i < ids.size(); i++) {
        State state = sender.outbox().outcome(ids.get(i)).orElseThrow().state();
        String number = Integer.toString(i);
        if (state == State.DELIVERED) {
          delivered.add(number);
        } else if (handled.contains(number) && !(mayBePending && state == State.PENDING)) {
          misreported.add(number);
        }
      }
      alarm |= sender.problems().stream().anyMatch(each -> each.text().contains("expired"));
    }

    boolean hasEnded() {
      boolean ended = sender.outbox().pending(1).isEmpty();
      look(true);
      return ended;
    }

    Harm harm() {
      List<String> handled = handled();
      boolean isFalseAlarm = alarm && Set.copyOf(handled).size() == MESSAGES;
      return new Harm(
          "stored messages of the " + name,
          handled.size(),
          Harm.missing(List.copyOf(delivered), handled),
          Harm.repeatsIn(handled),
          misreported.size() + (isFalseAlarm ? 1 : 0));
    }
  }
}
