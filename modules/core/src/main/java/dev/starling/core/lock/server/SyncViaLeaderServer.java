package dev.starling.core.lock.server;

import static dev.starling.core.lock.table.LockTable.NANOS_PER_MILLI;

import dev.starling.core.lock.data.GrantData;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.message.NamedWrites;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Serves {@code SyncViaLeader}: for each member, at most one survey and one release at a time. */
public final class SyncViaLeaderServer {
  private record Key(String node, Action action) {}

  /**
   * A request, which ends unless it is repeated.
   *
   * @param changes those that it secures
   * @param whole this node's vector, if they are all that was not secured of it
   */
  private record Open(
      Request request,
      long endNanos,
      boolean surveyed,
      VersionVector changes,
      @Nullable VersionVector whole) {}

  private final GrantData data;
  private final BiConsumer<String, Answer> send;
  private final Map<Key, Open> open = new LinkedHashMap<>();

  public SyncViaLeaderServer(GrantData data, BiConsumer<String, Answer> send) {
    this.data = data;
    this.send = send;
  }

  public void handleRequest(Now now, String from, Request request) {
    Key key = new Key(from, request.action());
    long endNanos = now.nanos() + 2 * request.leaseMillis() * NANOS_PER_MILLI;
    Open before = open.get(key);
    if (before != null && isOpen(key, request)) {
      open.put(
          key, new Open(request, endNanos, before.surveyed(), before.changes(), before.whole()));
      return;
    }
    VersionVector named = request.wrote();
    VersionVector whole = named == null && request.action() == Action.SECURE ? data.vector() : null;
    VersionVector changes =
        whole == null
            ? Objects.requireNonNullElse(named, VersionVector.EMPTY)
            : data.unsecured(whole);
    open.put(key, new Open(request, endNanos, false, changes, whole));
    if (request.action() == Action.SURVEY) {
      data.survey(now, () -> isOpen(key, request), then -> answerSurvey(key, request));
    }
  }

  /**
   * The whole vector may be long, so the answer waits until this node knows what the member has.
   */
  private void answerSurvey(Key key, Request request) {
    VersionVector found = data.unconfirmedBy(key.node());
    if (found != null) {
      answer(key, request, found);
    } else if (isOpen(key, request)) {
      open.computeIfPresent(
          key,
          (same, sync) -> new Open(sync.request(), sync.endNanos(), true, sync.changes(), null));
    }
  }

  private boolean isOpen(Key key, Request request) {
    Open sync = open.get(key);
    return sync != null && sync.request().claim() == request.claim();
  }

  /** Called after each input. */
  public void update(Now now, boolean commands) {
    if (open.isEmpty()) {
      return;
    }
    open.values().removeIf(sync -> !commands || now.nanos() - sync.endNanos() >= 0);
    new LinkedHashMap<>(open)
        .forEach((key, sync) -> {
          VersionVector writes = sync.request().wrote();
          if (sync.surveyed()) {
            answerSurvey(key, sync.request());
          } else if (key.action() == Action.SECURE && data.passOn(now, sync.changes())) {
            VersionVector whole = sync.whole();
            if (whole != null) {
              data.noteSecured(whole);
            }
            answer(key, sync.request(), writes == null ? VersionVector.EMPTY : writes);
          }
        });
  }

  private void answer(Key key, Request request, VersionVector writes) {
    open.remove(key);
    send.accept(
        key.node(),
        LockServer.answer(request, Result.DONE, 0, List.of()).with(new NamedWrites(0, writes)));
  }
}
