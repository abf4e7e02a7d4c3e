package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.view.ViewConfig;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaggedMember;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tags as a program sees them. */
class TagsTest {
  private VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<String> updates = new ArrayList<>();

  private void start(String... nodes) {
    swarm.add(nodes);
    for (String node : nodes) {
      swarm.tag(node, "zone", "eu");
    }
    swarm.start(nodes);
    swarm.advance(ofSeconds(10));
  }

  private List<String> inZone(String observer) {
    return names(swarm.node(observer).monitor().withTag("zone", "eu"));
  }

  private static List<String> names(List<TaggedMember> members) {
    return members.stream().map(TaggedMember::node).toList();
  }

  private Subscription watch(String observer) {
    return swarm
        .node(observer)
        .monitor()
        .watchTag(
            "zone",
            "eu",
            update ->
                updates.add(
                    "%s -%s +%s ~%s"
                        .formatted(
                            names(update.members()),
                            names(update.removed()),
                            names(update.added()),
                            names(update.changed()))));
  }

  private void assertUpdates(int seconds, String... expected) {
    swarm.advance(ofSeconds(seconds));
    assertEquals(List.of(expected), updates);
    updates.clear();
  }

  @Test
  void aNodeReadsItsOwnChangesAtOnceAndOthersSoon() {
    start("a", "b");
    String text = " =\"\n\0<日本>🐦 ";
    swarm.node("a").setTag(text, text);
    swarm.node("a").setTag("empty", "");
    swarm.node("a").removeTag("zone");
    Map<String, String> expected = Map.of(text, text, "empty", "");
    assertEquals(expected, swarm.node("a").monitor().tags("a"));
    swarm.advance(ofMillis(50));
    assertEquals(expected, swarm.node("b").monitor().tags("a"));
    assertEquals(List.of("b"), inZone("a"));
    assertEquals(Map.of(), swarm.node("b").monitor().tags("nobody"));
  }

  @Test
  void aWatchReportsTheCurrentMembersAndThenEachChange() {
    start("a", "b", "c");
    Subscription watch = watch("a");
    assertUpdates(0, "[a, b, c] -[] +[a, b, c] ~[]");
    swarm.node("b").setTag("load", "1");
    assertUpdates(1, "[a, b, c] -[] +[] ~[b]");
    swarm.node("b").setTag("zone", "us");
    assertUpdates(1, "[a, c] -[b] +[] ~[]");
    swarm.node("b").setTag("load", "2");
    assertUpdates(1);
    swarm.stop("c");
    assertUpdates(10);
    assertUpdates(30, "[a] -[c] +[] ~[]");
    swarm.resume("c");
    assertUpdates(40, "[a, c] -[] +[c] ~[]");
    swarm.leave("c");
    assertUpdates(1, "[a] -[c] +[] ~[]");
    watch.close();
    swarm.start("c");
    assertUpdates(5);
  }

  @Test
  void aNewProcessUnderTheSameNameHasOnlyItsOwnTags() {
    start("a", "b");
    for (int i = 0; i < 5; i++) {
      swarm.node("b").setTag("state", "old" + i);
    }
    swarm.advance(ofSeconds(1));
    watch("a");
    updates.clear();
    swarm.kill("b");
    swarm.start("b");
    assertUpdates(5, "[a] -[b] +[] ~[]", "[a, b] -[] +[b] ~[]");
    assertEquals(
        List.of(new TaggedMember("b", swarm.node("b").self().creation(), Map.of("zone", "eu"))),
        swarm.node("a").monitor().withTag("zone", "eu").subList(1, 2));
  }

  @Test
  void aListenerThatThrowsOrChangesTagsGetsTheNextUpdate() {
    start("a");
    swarm
        .node("a")
        .monitor()
        .watchTags(
            tags -> true,
            update -> {
              updates.add(update.members().get(0).tags().toString());
              swarm.node("a").setTag("seen", "yes");
              throw new IllegalStateException("expected by the test");
            });
    assertUpdates(1, "{zone=eu}", "{seen=yes, zone=eu}");
  }

  @Test
  void tagsPassThroughTwoRelaysAndAreKnownWhenANodeIsReady() {
    swarm.add("a", "b", "c", "d");
    swarm.cut("a", "c");
    swarm.cut("a", "d");
    swarm.cut("b", "d");
    swarm.nodes().forEach(node -> swarm.tag(node, "zone", "eu"));
    swarm.start("b", "c", "d");
    swarm.advance(ofSeconds(20));
    swarm.start("a");
    swarm.node("a").awaitReady(ofSeconds(30));
    assertEquals(List.of("a", "b", "c", "d"), inZone("a"));

    swarm.node("d").removeTag("zone");
    swarm.advance(ofMillis(100));
    assertEquals(List.of("a", "b", "c"), inZone("a"));
    swarm.kill("d");
    swarm.start("d");
    assertTrue(swarm.advanceUntil(() -> inZone("a").contains("d"), ofSeconds(30)));
  }

  @Test
  void aNodeWithoutTheRightToSendHasTagsButForwardsNone() {
    worldOf(swarm).setRights(Rights.parse("a@h all\nc@h all"));
    start("a@h", "b@h", "c@h");
    LabelRecord ofC = new LabelRecord("c@h", swarm.node("c@h").self().creation(), 9, Map.of());
    worldOf(swarm)
        .requireProcess("a@h")
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, "forwarded"),
            (core, now) ->
                core.sessions()
                    .handleMessage(now, "b@h", new LabelMessage.Records(List.of(ofC), 0)));
    assertEquals(List.of("a@h", "b@h", "c@h"), inZone("a@h"));
    assertEquals(List.of("a@h", "b@h", "c@h"), inZone("b@h"));
  }

  @Test
  @Tag("slow")
  void tagsNeedNoConnectionsAndNoIdleTrafficInAPartialView() {
    long without = idleMessages(false);
    long with = idleMessages(true);
    assertTrue(with <= without * 1.02, with + " instead of " + without);
    swarm.node("n3").setTag("zone", "us");
    swarm.advance(ofMillis(200));
    for (String node : swarm.nodes()) {
      assertEquals(7, inZone(node).size(), node);
      assertTrue(swarm.node(node).monitor().all().stream().filter(n -> n.connected()).count() <= 2);
    }
  }

  private long idleMessages(boolean tagged) {
    swarm = new VirtualSwarm(1, true);
    worldOf(swarm).setViews(node -> new ViewConfig(2, 1));
    for (int i = 0; i < 8; i++) {
      swarm.add("n" + i);
      if (tagged) {
        swarm.tag("n" + i, "zone", "eu");
      }
    }
    swarm.healAll();
    swarm.advance(ofSeconds(55));
    long before = worldOf(swarm).messages();
    swarm.advance(ofSeconds(20));
    return worldOf(swarm).messages() - before;
  }

  @Test
  void aNewNodeKnowsAllTagsWhenItIsReady() {
    swarm = new VirtualSwarm(1);
    start("a", "b", "c");
    swarm.add("d");
    swarm.cut("c", "d");
    worldOf(swarm).start("d");
    swarm.node("d").awaitReady(ofSeconds(10));
    assertEquals(List.of("a", "b", "c"), inZone("d"));
  }

  @Test
  @Tag("long")
  void aNodeThatJoinsALargeSwarmKnowsAllTagsWhenItIsReady() {
    start(IntStream.range(0, 60).mapToObj(i -> "n" + i).toArray(String[]::new));
    swarm.advance(ofSeconds(10));
    swarm.add("late");
    swarm.tag("late", "zone", "eu");
    swarm.start("late");
    swarm.node("late").awaitReady(ofSeconds(3));
    assertEquals(61, inZone("late").size());
    swarm.advance(ofSeconds(3));
    swarm.nodes().forEach(node -> assertEquals(61, inZone(node).size(), node));
  }

  @Test
  void aFloodOfChangesIsCombined() {
    start("a", "b");
    // Whether a ping or a mark falls into a single flood is chance.
    int floods = 20;
    long messages = 0;
    for (int flood = 0; flood < floods; flood++) {
      long before = worldOf(swarm).messages();
      for (int i = 0; i <= 1_000; i++) {
        swarm.node("a").setTag("load", flood + "-" + i);
      }
      swarm.advance(ofMillis(100));
      assertEquals(flood + "-1000", swarm.node("b").monitor().tags("a").get("load"));
      messages += worldOf(swarm).messages() - before;
      swarm.advance(ofSeconds(10));
    }
    assertTrue(messages < 20L * floods, messages + " messages");
  }

  @Test
  void tagsBeyondALimitAreRefusedAndChangeNothing() {
    start("a", "b");
    assertRefused("", "v", "tag: the key has 0 bytes; accepted: 1 to 255");
    assertRefused("é".repeat(128), "v", "tag: the key has 256 bytes; accepted: 1 to 255");
    assertRefused("zone", "v".repeat(1_025), "the value of \"zone\" has 1025 bytes");
    assertRefused("zone", "\uD83D", "half of a surrogate pair");
    for (int i = 1; i < 64; i++) {
      swarm.node("a").setTag("k" + i, "v".repeat(i <= 31 ? 1_024 : 0));
    }
    assertRefused("more", "", "a node has at most 64 tags");
    assertRefused("k63", "v".repeat(1_024), "accepted: 32 KiB");
    swarm.advance(ofSeconds(1));
    assertEquals(64, swarm.node("b").monitor().tags("a").size());
  }

  private void assertRefused(String key, String value, String text) {
    Map<String, String> before = swarm.node("a").monitor().tags("a");
    Exception e =
        assertThrows(IllegalArgumentException.class, () -> swarm.node("a").setTag(key, value));
    assertTrue(String.valueOf(e.getMessage()).contains(text), e::toString);
    assertEquals(before, swarm.node("a").monitor().tags("a"));
  }
}
