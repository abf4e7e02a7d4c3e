package dev.starling.core.lock;

import static dev.starling.core.lock.LockTable.NANOS_PER_MILLI;

import dev.starling.core.api.Token;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides the requests of one term. An answer leaves only when the table that it describes is
 * confirmed, and only while this node commands.
 *
 * <p>A waiter is told when its turn has come, and asks again. So a lease always begins with a
 * recent request, from which its holder can count, and no waiter that has died is granted one.
 */
final class LockServer {
  /** Requests and answers that wait for the voters. Members repeat those that are dropped. */
  static final int MAX_PENDING = 8_192;

  /** How often running times are written again. A restart of all voters adds this at most. */
  private static final long REWRITE_NANOS = 10_000_000_000L;

  private record Received(String from, Request request) {}

  private record Decided(String to, long version, Answer answer) {}

  final Replication replication;
  private final LockTable table;
  private final BiConsumer<String, Answer> send;
  private final LockQueues queues = new LockQueues();
  private final Queue<Received> received = new ArrayDeque<>();
  private final Queue<Decided> decided = new ArrayDeque<>();
  private final Alarm expiry = new Alarm();
  private long rewrittenNanos;

  LockServer(Now now, Replication replication, LockTable table, BiConsumer<String, Answer> send) {
    this.replication = replication;
    this.table = table;
    this.send = send;
    this.rewrittenNanos = now.nanos();
    expiry.setWithin(now, 0);
  }

  void handleRequest(String from, Request request) {
    if (request.term() == replication.term && received.size() + decided.size() < MAX_PENDING) {
      received.add(new Received(from, request));
    }
  }

  void handleDisconnected(Now now, String node) {
    replication.handleDisconnected(node);
    queues.removeIf(place -> place.node.equals(node));
    expiry.setWithin(now, 0);
  }

  /** Called after each input, if this node commands at that instant. */
  void update(Now now) {
    replication.update(now);
    if (!replication.isRecovered()) {
      return;
    }
    boolean expired = expiry.take(now);
    if (expired) {
      expire(now);
    }
    if (expired || !received.isEmpty()) {
      for (Received next = received.poll(); next != null; next = received.poll()) {
        decide(now, next.from(), next.request());
      }
      replication.update(now);
    }
    while (!decided.isEmpty() && decided.element().version() <= replication.confirmed()) {
      Decided next = decided.remove();
      send.accept(next.to(), next.answer());
    }
  }

  private void decide(Now now, String from, Request request) {
    LockEntry entry = table.get(now, request.name());
    LockEntry own =
        entry != null && entry.claim() == request.claim() && entry.token().node().equals(from)
            ? entry
            : null;
    if (own != null && request.number() <= own.number()) {
      return; // A later request has overtaken this one on another connection.
    }
    Result result =
        switch (request.action()) {
          case TRY, WAIT ->
              own != null ? hold(now, own, request) : acquire(now, from, entry, request);
          case RENEW -> own == null || own.holdMillis() == 0 ? Result.GONE : renew(now, own);
          case EXTEND ->
              own == null || own.holdMillis() == 0 ? Result.GONE : hold(now, own, request);
          case RELEASE, WITHDRAW -> release(now, own, request);
          case LIST -> Result.DONE;
        };
    LockEntry after = table.get(now, request.name());
    LockChanges locks =
        request.action() == Action.LIST
            ? table.whole(now)
            : new LockChanges(0, 0, false, after == null ? List.of() : List.of(after));
    long valid = result == Result.DONE ? table.validMillis(now, request.name()) : 0;
    Answer answer = new Answer(request.claim(), request.number(), result, valid, locks);
    decided.add(new Decided(from, table.version(), answer));
    callNext(now, request.name());
  }

  private Result acquire(Now now, String from, @Nullable LockEntry entry, Request request) {
    LockQueues.Place first = queues.first(request.name());
    if (!isFree(entry) || (first != null && first.claim != request.claim())) {
      if (request.action() == Action.TRY) {
        return Result.TAKEN;
      }
      long placeNanos = request.leaseMillis() * NANOS_PER_MILLI / LockClient.LEASES;
      expiry.setWithin(now, placeNanos);
      return queues.keep(request.name(), from, request.claim(), now.nanos() + placeNanos)
          ? Result.TAKEN
          : Result.FULL;
    }
    queues.remove(request.name(), request.claim());
    Token token = new Token(replication.term, table.version() + 1, from);
    LockEntry granted =
        new LockEntry(request.name(), request.owner(), token, request.claim(), 0, 0, 0, 0);
    return table.bytes() + granted.bytes() > LockChanges.MAX_BYTES
        ? Result.FULL
        : hold(now, granted, request);
  }

  private Result hold(Now now, LockEntry entry, Request request) {
    long lease = request.maxMillis() == 0 ? request.leaseMillis() : 0;
    long hold = Math.max(lease, request.maxMillis());
    write(now, entry.changedBy(request.number(), lease, hold, request.minMillis()));
    return Result.DONE;
  }

  /** Needs no write, since each new commander renews all leases. */
  private Result renew(Now now, LockEntry entry) {
    if (entry.leaseMillis() > 0) {
      table.renew(now, entry.withTimes(entry.leaseMillis(), entry.minMillis()));
    }
    return Result.DONE;
  }

  private Result release(Now now, @Nullable LockEntry entry, Request request) {
    queues.remove(request.name(), request.claim());
    if (entry != null) {
      long min = request.action() == Action.RELEASE ? entry.minMillis() : 0;
      write(now, entry.changedBy(request.number(), 0, 0, min));
    }
    return Result.DONE;
  }

  private void write(Now now, LockEntry entry) {
    replication.write(now, List.of(entry));
    if (entry.freeMillis() > 0) {
      expiry.setWithin(now, Math.min(entry.freeMillis() * NANOS_PER_MILLI, REWRITE_NANOS));
    }
  }

  private static boolean isFree(@Nullable LockEntry entry) {
    return entry == null || entry.freeMillis() == 0;
  }

  private void callNext(Now now, String name) {
    LockQueues.Place first = queues.first(name);
    if (first != null && !first.called && isFree(table.get(now, name))) {
      first.called = true;
      send.accept(first.node, new Answer(first.claim, 0, Result.TURN, 0, LockChanges.NONE));
    }
  }

  /** Removes the locks and places that have run out. */
  private void expire(Now now) {
    List<LockEntry> all = table.whole(now).entries();
    List<LockEntry> over = all.stream().filter(LockServer::isFree).toList();
    if (!over.isEmpty()) {
      replication.write(now, over);
    }
    if (all.stream().anyMatch(e -> e.minMillis() > 0 || (e.leaseMillis() == 0 && !isFree(e)))) {
      if (now.nanos() - rewrittenNanos >= REWRITE_NANOS) {
        rewrittenNanos = now.nanos();
        replication.rewrite(now);
      }
      expiry.setWithin(now, rewrittenNanos + REWRITE_NANOS - now.nanos());
    }
    for (LockEntry entry : all) {
      if (!isFree(entry)) {
        expiry.setWithin(now, entry.freeMillis() * NANOS_PER_MILLI);
      }
    }
    queues.removeIf(place -> now.nanos() - place.endNanos >= 0);
    queues.names().forEach(name -> callNext(now, name));
    expiry.setWithin(now, queues.untilFirstEndNanos(now));
  }

  long untilNextNanos(Now now) {
    long until = replication.untilNextNanos(now);
    return replication.isRecovered() ? Math.min(until, expiry.untilNanos(now)) : until;
  }
}
