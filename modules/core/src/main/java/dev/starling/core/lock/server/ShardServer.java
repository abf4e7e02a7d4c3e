package dev.starling.core.lock.server;

import static dev.starling.core.lock.server.LockServer.answer;
import static dev.starling.core.message.LockEntry.FAILING;
import static dev.starling.core.message.LockEntry.LEAVING;
import static dev.starling.core.message.LockEntry.SLOW;

import dev.starling.core.api.Token;
import dev.starling.core.lock.data.LeaseStamps;
import dev.starling.core.lock.table.LockTable;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.message.ShardSet;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the shards of each group among its participants, for one term. The table has one entry
 * for each participant, with all its shards.
 *
 * <p><b>Invariant: the entries of a group have one count, and no shard in common.</b> An entry
 * gains only shards that no other one has. It loses a shard when its node no longer names it.
 *
 * <p>Unlike those of locks, renewals are stored. So the next commander knows when each lease ends,
 * and need not start them all again.
 */
final class ShardServer {
  private static final Set<String> HINDERED = Set.of(FAILING, SLOW);

  private final LockTable table;
  private final LeaseStamps stamps;
  private final long term;
  private final BiConsumer<Now, LockEntry> write;
  private final BiConsumer<String, Answer> send;

  /** The keys of participants without a connection. Others will get their shards. */
  private final Set<String> absent = new HashSet<>();

  /**
   * The keys of slow participants that joined before any other had caught up, until they have their
   * share. The first to catch up would otherwise run it for a moment.
   */
  private final Set<String> founders = new HashSet<>();

  ShardServer(
      LockTable table,
      LeaseStamps stamps,
      long term,
      BiConsumer<Now, LockEntry> write,
      BiConsumer<String, Answer> send) {
    this.table = table;
    this.stamps = stamps;
    this.term = term;
    this.write = write;
    this.send = send;
  }

  /** Decides a request that names shards. Returns null if a later one has overtaken it. */
  @Nullable Answer decide(Now now, String from, Request request, ShardSet held) {
    Token token = new Token(term, table.version() + 1, from);
    long lease = request.leaseMillis();
    boolean leaves = request.action() == Action.LEAVE;
    String state = leaves ? LEAVING : HINDERED.contains(request.owner()) ? request.owner() : "";
    LockEntry asked =
        new LockEntry(
            request.name(), state, token, request.claim(), request.number(), 0, lease, 0, held);
    LockEntry before = table.get(now, asked.key());
    if (before != null && (request.number() <= before.number() || !isOf(before, from))) {
      return null;
    }
    if (before == null && leaves) {
      return answer(request, Result.DONE, 0, List.of());
    }
    List<LockEntry> group = table.participants(now, request.name());
    if (!group.isEmpty() && shards(group.get(0)).count() != held.count()) {
      return answer(request, Result.TAKEN, 0, group.subList(0, 1));
    }
    if (before == null && !table.hasRoomFor(asked)) {
      return answer(request, Result.FULL, 0, List.of());
    }
    if (before == null && group.stream().allMatch(entry -> entry.owner().equals(SLOW))) {
      founders.add(asked.key());
    }
    boolean returned = absent.remove(asked.key());
    ShardSet kept = before == null ? held.first(0) : held.and(shards(before));
    List<LockEntry> next = new ArrayList<>(group);
    next.removeIf(entry -> entry.claim() == request.claim());
    next.add(asked.withShards(kept));
    int quota = quotas(next).getOrDefault(asked.claim(), 0);
    // A shard that the node has and the table has lost needs a new token, so it must stop first.
    LockEntry after =
        asked.withShards(kept.plus(free(next).minus(held).first(quota - kept.size())));
    if (leaves && kept.size() == 0) {
      after = after.withTimes(0, 0);
    }
    if (shards(after).size() >= quota) {
      founders.remove(asked.key());
    }
    write.accept(now, after);
    if (returned
        || leaves
        || before == null
        || !before.owner().equals(state)
        || !shards(before).equals(shards(after))) {
      call(now, request.name(), entry -> entry.claim() != request.claim());
    }
    LockEntry owned = after.withShards(shards(after).first(quota));
    long valid = table.validMillis(now, after.key());
    boolean wanted =
        fails(asked) && next.stream().anyMatch(other -> isPresent(other) && !fails(other));
    return answer(request, Result.DONE, valid, List.of(owned))
        .with(stamps.next(now, valid), wanted);
  }

  private boolean isPresent(LockEntry participant) {
    return !participant.owner().equals(LEAVING) && !absent.contains(participant.key());
  }

  /**
   * Returns how many shards each claim should have. Those that already have more than the even
   * share get the remainder, so that as few shards as possible move. A participant whose tasks fail
   * keeps what it does not give back, and gains shards only if the tasks of all fail. A slow one
   * keeps up to an even share, and gains shards only if all others are slow, too.
   */
  private Map<Long, Integer> quotas(List<LockEntry> group) {
    List<LockEntry> present = new ArrayList<>(group);
    present.removeIf(entry -> !isPresent(entry));
    Map<Long, Integer> quotas = new HashMap<>();
    if (!present.isEmpty()) {
      int count = shards(present.get(0)).count();
      if (!present.stream().allMatch(ShardServer::fails)) {
        for (LockEntry entry : present.stream().filter(ShardServer::fails).toList()) {
          quotas.put(entry.claim(), shards(entry).size());
          count -= shards(entry).size();
        }
        present.removeIf(ShardServer::fails);
      }
      if (!present.stream().allMatch(this::isSlow)) {
        int even = count / present.size();
        int remainder = count % present.size();
        present.sort(Comparator.comparingLong(LockEntry::claim));
        for (LockEntry entry : present.stream().filter(this::isSlow).toList()) {
          int kept = Math.min(shards(entry).size(), remainder > 0 ? even + 1 : even);
          remainder -= kept > even ? 1 : 0;
          quotas.put(entry.claim(), kept);
          count -= kept;
        }
        present.removeIf(this::isSlow);
      }
      int share = count / present.size();
      present.sort(
          Comparator.comparing((LockEntry entry) -> shards(entry).size() <= share)
              .thenComparingLong(LockEntry::claim));
      for (int i = 0; i < present.size(); i++) {
        quotas.put(present.get(i).claim(), share + (i < count % present.size() ? 1 : 0));
      }
    }
    return quotas;
  }

  private static boolean fails(LockEntry participant) {
    return participant.owner().equals(FAILING);
  }

  private boolean isSlow(LockEntry participant) {
    return participant.owner().equals(SLOW) && !founders.contains(participant.key());
  }

  private static ShardSet free(List<LockEntry> group) {
    ShardSet free = ShardSet.all(shards(group.get(0)).count());
    for (LockEntry entry : group) {
      free = free.minus(shards(entry));
    }
    return free;
  }

  /** Returns whether a request of this participant would do more than renew its lease. */
  boolean hasNewsFor(Now now, LockEntry participant) {
    return !isPresent(participant)
        || unbalanced(now, participant.name())
            .anyMatch(entry -> entry.claim() == participant.claim());
  }

  /** Returns the participants that can get shards, or have too many. */
  private Stream<LockEntry> unbalanced(Now now, String name) {
    List<LockEntry> group = table.participants(now, name);
    Map<Long, Integer> quotas = quotas(group);
    boolean anyFree = !group.isEmpty() && free(group).size() > 0;
    return group.stream()
        .filter(entry -> {
          int size = shards(entry).size();
          int quota = quotas.getOrDefault(entry.claim(), size);
          return size > quota || (size < quota && anyFree);
        });
  }

  /** Tells such participants to ask before their renewal. */
  private void call(Now now, String name, Predicate<LockEntry> whom) {
    for (LockEntry entry : unbalanced(now, name).filter(whom).toList()) {
      send.accept(
          entry.token().node(), new Answer(entry.claim(), 0, Result.TURN, 0, LockChanges.NONE));
    }
  }

  /** These nodes have no connection to this one. */
  void handleAway(Now now, Predicate<String> away) {
    List<LockEntry> entries = new ArrayList<>(table.participants(now, ""));
    entries.removeIf(entry -> !away.test(entry.token().node()));
    entries.forEach(entry -> absent.add(entry.key()));
    callGroupsOf(now, entries);
  }

  /** These entries have run out, and are removed. */
  void handleExpired(Now now, List<LockEntry> entries) {
    entries.forEach(entry -> absent.remove(entry.key()));
    entries.forEach(entry -> founders.remove(entry.key()));
    callGroupsOf(now, entries);
  }

  private void callGroupsOf(Now now, List<LockEntry> entries) {
    entries.stream()
        .filter(entry -> entry.shards() != null)
        .map(LockEntry::name)
        .distinct()
        .forEach(name -> call(now, name, entry -> true));
  }

  private static boolean isOf(LockEntry entry, String node) {
    return entry.token().node().equals(node);
  }

  private static ShardSet shards(LockEntry participant) {
    return Objects.requireNonNull(participant.shards());
  }
}
