package dev.starling.testkit.support;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.store.GapNotes;
import dev.starling.core.value.SharedEntry;
import dev.starling.journal.JournalException;
import dev.starling.journal.SetAsideFile;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.disk.JournalRecords;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Two bases and a restricted truck, all with disks, for tests of its shared data. */
public abstract class RestrictedFleet {
  public static final String A = "base@a";
  public static final String B = "base@b";
  public static final String TRUCK = "truck1@fleet";
  public static final String GRANTS = "to:base@* write:maps/own/* read:maps/limits/*";

  public final VirtualSwarm swarm;
  public Rights rights = restricted(GRANTS);

  public RestrictedFleet() {
    this(1);
  }

  public RestrictedFleet(long seed) {
    swarm = new VirtualSwarm(seed, false, Quorum.ONE);
  }

  public static Rights restricted(String grants) {
    return Rights.parse("base@* all\ntruck*@fleet restricted " + grants + "\nunlisted refuse");
  }

  public void start(String node, String hosts, Consumer<SwarmBuilder> more) {
    if (!swarm.nodes().contains(node)) {
      swarm.add(node);
    }
    swarm.configure(
        node,
        it ->
            more.accept(
                it.leaf(node.startsWith("truck"))
                    .rights(rights)
                    .dataDirectory(Path.of("data"))
                    .discovery("epmd", Map.of("hosts", hosts))));
    swarm.start(node);
  }

  /** Starts nodes that know all bases among them. */
  public void start(String... nodes) {
    String bases = List.of(nodes).contains(B) ? A + "," + B : A;
    Stream.of(nodes).filter(node -> !swarm.nodes().contains(node)).forEach(swarm::add);
    Stream.of(nodes).forEach(node -> start(node, bases, it -> {}));
    settle();
  }

  public void change(Rights next) {
    rights = next;
    for (String node : swarm.nodes()) {
      var process = worldOf(swarm).process(node);
      if (process != null && node.startsWith("base")) {
        process.input(
            CoreInput.of(CoreInput.Kind.WRITE, node),
            (core, now) -> core.sessions().handleRights(next));
      }
    }
  }

  /** Collects the messages of a type that the present process of a node sends from now on. */
  public <T> List<T> sent(String node, Class<T> type) {
    List<T> all = new ArrayList<>();
    worldOf(swarm)
        .requireProcess(node)
        .lose((to, message) -> {
          if (type.isInstance(message)) {
            all.add(type.cast(message));
          }
          return false;
        });
    return all;
  }

  public void settle() {
    swarm.advance(ofSeconds(40));
  }

  public void restart(String node) {
    swarm.cutPower(node);
    swarm.start(node);
  }

  public SharedMap<String, String> map(String node, String name) {
    return swarm.node(node).map(name, String.class, String.class);
  }

  public void put(String node, String name, String key, String value) {
    join(map(node, name).put(key, value));
  }

  public static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  public void assertMap(Map<String, String> expected, String name, String... nodes) {
    for (String node : nodes) {
      assertEquals(expected, Map.copyOf(map(node, name).asMap()), node);
    }
  }

  public static void assertForbidden(CompletionStage<?> write) {
    Throwable cause = assertThrows(CompletionException.class, () -> join(write)).getCause();
    assertEquals(
        OverlayException.Reason.NOT_ALLOWED,
        assertInstanceOf(OverlayException.class, cause).reason());
  }

  /** Writes the note of {@code starling restore --none}, as it is stored. */
  public void restoreNothing(String base) {
    OverlayKey key = new OverlayKey(OverlayKind.ANNOTATION, GapNotes.PREFIX + "\u001fb");
    Value.Dictionary note = Value.map(List.of(Value.of(1)), List.of(Value.list(Value.of(1))));
    join(swarm.node(base).overlay().raw().put(key, note));
  }

  public boolean reports(String code) {
    return reports(TRUCK, code);
  }

  public boolean reports(String node, String code) {
    return swarm.node(node).problems().stream().anyMatch(problem -> problem.code().equals(code));
  }

  public boolean isOnDisk(String text) {
    return worldOf(swarm).disks().journalFolder(TRUCK).files().values().stream()
        .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(text));
  }

  /** Returns the values that the truck has set aside, in order. */
  public List<String> setAside() throws JournalException {
    return SetAsideFile.in(worldOf(swarm).disks().journalFolder(TRUCK)).stream()
        .filter(file -> file.files().get(0).contains("superseded"))
        .flatMap(file -> new JournalRecords().values(file.records(), true).values().stream())
        .map(stored -> SharedEntry.of(stored).value().as(String.class))
        .sorted()
        .toList();
  }
}
