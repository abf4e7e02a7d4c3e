package dev.starling.benchmarks.fleet;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.Feature;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.LongList;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.restricted.EntryHash;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.HybridClock;
import io.netty.channel.ChannelPipeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A stand-in for a restricted leaf. It compares, loads and writes like one, but keeps only hashes,
 * and has no disk.
 */
final class Vehicle implements Device {
  /** Its own keys beside the position. */
  static final int RECORDS = 19;

  private static final long INCARNATION = System.currentTimeMillis() * 1_000;

  record Position(double x, double y, long number) {
    static Position of(long number) {
      return new Position(Math.sin((double) number), Math.cos((double) number), number);
    }
  }

  final String node;

  /** The import that this vehicle has of each common key. */
  final byte[] versions;

  /** The number of its last position. */
  long moves;

  long feeds;

  /** How often a base that claimed to have this vehicle's history has lacked a part of it. */
  long losses;

  List<String> grants = List.of();

  private final String name;
  private final CommonKeys common;
  private final Map<OverlayKey, Long> ownHashes = new HashMap<>();
  private final Map<OverlayKey, Item> unsent = new LinkedHashMap<>();
  private final List<FeedMessage.Mark> marks = new ArrayList<>();
  private final NavigableMap<OverlayKey, Long> uncompared = new TreeMap<>();

  /** The hashes in the present comparison of own values that a base had confirmed before. */
  private final Set<Long> confirmedHashes = new HashSet<>();

  private @Nullable Connection connection;
  private FeedMessage.@Nullable Opened opened;
  private FeedMessage.@Nullable Writes unconfirmed;
  private boolean isComparing;
  private long offers;
  private long writes;
  private long pings;
  private int checkedKeys;

  Vehicle(int index, CommonKeys common, byte[] versions) {
    this.name = "truck" + index;
    this.node = node(index);
    this.common = common;
    this.versions = versions.clone();
    for (int i = 0; i < RECORDS; i++) {
      put(
          new SharedKey(SharedKind.MAP, "records", name + "/" + i).toOverlayKey(),
          new SharedEntry(Value.of(i), 0).toStored());
    }
    move();
  }

  static String node(int index) {
    return "truck" + index + "@fleet";
  }

  SessionMessage.Hello hello() {
    List<String> features = new ArrayList<>(Feature.wireNames());
    features.removeAll(List.of(Feature.OVERLAY.wireName(), Feature.VIEWS.wireName()));
    features.add(Feature.RESTRICTED.wireName());
    Duration ping = Devices.PING_INTERVAL;
    return new SessionMessage.Hello(
        INCARNATION,
        OptionalLong.empty(),
        "0.1.0",
        features,
        "",
        new LabelRecord(
            node,
            Connection.CREATION,
            1,
            Map.of(LabelKind.TOPIC, new TreeMap<>(Map.of("news", "")))),
        new LeafPace(ping, ping.multipliedBy(3), ping.multipliedBy(9), Duration.ofSeconds(10)));
  }

  @Override
  public void attach(ChannelPipeline pipeline) {
    pipeline.addLast(new Connection(this, pipeline.channel()));
  }

  void handleClosed() {
    connection = null;
    opened = null;
    offers = 0;
  }

  @Override
  public void ping() {
    if (connection != null) {
      connection.send(new SessionMessage.Ping(++pings, 50_000));
    }
  }

  @Override
  public void move() {
    put(new OverlayKey(OverlayKind.ENTITY, name), Value.from(Position.of(++moves)));
    upload();
  }

  @Override
  public boolean isConfirmed() {
    return opened != null && unconfirmed == null;
  }

  boolean isUpToDate() {
    return isConfirmed() && !isComparing && isCovered();
  }

  private boolean isCovered() {
    return opened != null && opened.standing() == FeedMessage.Standing.COVERS;
  }

  /** Returns whether all common keys are of the second import. */
  boolean hasSecondImport() {
    while (checkedKeys < versions.length && versions[checkedKeys] == 2) {
      checkedKeys++;
    }
    return checkedKeys == versions.length;
  }

  private void put(OverlayKey key, Value.Dictionary value) {
    Item item =
        new Item(key, HybridClock.stamp(System.currentTimeMillis() - 1, 0) + moves, value, 0, null);
    unsent.put(key, item);
    confirmedHashes.remove(ownHashes.put(key, CommonKeys.hashOf(item)));
  }

  private void upload() {
    if (connection != null && opened != null && unconfirmed == null && !unsent.isEmpty()) {
      long[] numbers = new long[unsent.size()];
      Arrays.setAll(numbers, i -> ++writes);
      unconfirmed =
          new FeedMessage.Writes(
              1, LongList.wrap(numbers), List.copyOf(unsent.values()), false, LongList.EMPTY);
      connection.send(unconfirmed);
    }
  }

  void handle(Connection from, FeedMessage message) {
    connection = from;
    if (message instanceof FeedMessage.Offer offer) {
      opened = null;
      grants = offer.grants();
      offers++;
      if (offer.refusal().isEmpty()) {
        from.send(
            new FeedMessage.Open(
                ++feeds, offers, List.copyOf(marks), digests(), null, List.of(), 0));
      }
    } else if (message instanceof FeedMessage.Opened answer && answer.feed() == feeds) {
      handleOpened(from, answer);
    } else if (message instanceof FeedMessage.Values values && values.feed() == feeds) {
      handleValues(from, values);
    } else if (message instanceof FeedMessage.Written written
        && written.feed() == feeds
        && unconfirmed != null) {
      mark(from.markOf(written.round()));
      losses += written.delayed().size();
      unconfirmed.items().forEach(item -> unsent.remove(item.key(), item));
      unconfirmed = null;
      upload();
    }
  }

  private LongList digests() {
    long[] digests = new long[common.digests];
    for (int i = 0; i < versions.length; i++) {
      digests[common.buckets[i]] += common.hash(i, versions[i]);
    }
    ownHashes.forEach((key, hash) -> digests[EntryHash.bucket(key, digests.length)] += hash);
    return LongList.wrap(digests);
  }

  private void handleOpened(Connection from, FeedMessage.Opened answer) {
    opened = answer;
    losses += answer.standing() == FeedMessage.Standing.GONE ? 1 : 0;
    BitSet differing = new BitSet();
    answer.differing().forEach(bucket -> differing.set(Math.toIntExact(bucket)));
    uncompared.clear();
    confirmedHashes.clear();
    for (int i = 0; i < versions.length; i++) {
      if (versions[i] != 0 && differing.get(common.buckets[i])) {
        uncompared.put(common.keys[i], common.hash(i, versions[i]));
      }
    }
    ownHashes.forEach((key, hash) -> {
      if (differing.get(EntryHash.bucket(key, common.digests))) {
        uncompared.put(key, hash);
        if (!unsent.containsKey(key)) {
          confirmedHashes.add(hash);
        }
      }
    });
    isComparing = !differing.isEmpty();
    if (isComparing) {
      sendPage(from);
    }
    if (unconfirmed != null) {
      from.send(unconfirmed);
    }
    upload();
  }

  private void sendPage(Connection to) {
    long[] hashes = new long[Math.min(uncompared.size(), FeedMessage.MAX_HASHES)];
    OverlayKey last = null;
    for (int i = 0; i < hashes.length; i++) {
      var entry = uncompared.pollFirstEntry();
      last = entry.getKey();
      hashes[i] = entry.getValue();
    }
    to.send(new FeedMessage.Page(uncompared.isEmpty() ? null : last, LongList.wrap(hashes)));
  }

  private void handleValues(Connection from, FeedMessage.Values values) {
    for (Item item : values.items()) {
      int index = CommonKeys.indexOf(item.key());
      if (index >= 0) {
        versions[index] = common.learn(index, item);
      }
    }
    mark(from.markOf(values.round()));
    if (values.lacked() != null) {
      values
          .lacked()
          .forEach(hash -> losses += isCovered() && confirmedHashes.contains(hash) ? 1 : 0);
      isComparing = !uncompared.isEmpty();
      if (isComparing) {
        sendPage(from);
      }
    }
  }

  private void mark(FeedMessage.Mark mark) {
    marks.removeIf(old -> isCovered() || old.isOfSameProcess(mark));
    marks.add(mark);
  }
}
