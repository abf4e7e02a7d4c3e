package dev.starling.server.http.endpoint;

import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Transaction;
import dev.starling.swarm.internal.host.OwnerChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares, reads and writes keys of any maps as one atomic call. It waits and fails as an {@link
 * AtomicEntry} does, and keeps its invariant.
 */
record TransactionEndpoint(NodeHandle node, LocksEndpoint locks) implements Endpoint {
  /** A key in an answer. It has an ETag, or is absent. */
  private record Found(
      String map,
      String key,
      Optional<Value> value,
      Optional<String> etag,
      Optional<Boolean> absent) {
    static Found of(SharedKey place, Optional<Value> value, boolean showsValue) {
      return new Found(
          place.collection(),
          place.key(),
          value.filter(_ -> showsValue),
          value.map(EntityTag::of),
          value.isEmpty() ? Optional.of(true) : Optional.empty());
    }
  }

  /** What the last run has seen, and why it has written nothing. */
  private record Outcome(Map<String, List<Found>> lists, @Nullable String objection) {}

  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public String path() {
    return "/api/v1/transactions";
  }

  @Override
  public List<String> parameters() {
    return Stream.concat(
            Stream.of(SharedEndpoint.TTL, LeasedWrite.OWNED_BY), WriteAck.PARAMETERS.stream())
        .toList();
  }

  @Override
  public void handle(Exchange exchange) {
    Swarm swarm = node.swarm();
    TransactionBody body = new TransactionBody(exchange);
    exchange.countFor(
        body.keys.stream().map(it -> "/api/v1/maps/" + it.collection() + "/" + it.key()).toList());
    WriteAck ack = WriteAck.of(exchange);
    Duration ttl = SharedEndpoint.ttl(exchange);
    UnaryOperator<SharedMap<String, Value>> owning = locks.owning(exchange);
    Function<SharedKey, SharedMap<String, Value>> plain =
        place -> {
          var map = swarm.map(place.collection(), String.class, Value.class);
          return ack.view(map, map::withAck);
        };
    Map<SharedKey, SharedMap<String, Value>> targets = new HashMap<>();
    for (TransactionBody.Put put : body.puts) {
      var map = put.isOwned() ? owning.apply(plain.apply(put.place())) : plain.apply(put.place());
      Duration life = put.ttl() == null ? ttl : put.ttl();
      targets.put(
          put.place(),
          life == null ? map : WriteRequests.checked(() -> map.expireAfterWrite(life)));
    }
    Function<Transaction, Outcome> function = tx -> run(tx, body, plain.andThen(owning), targets);
    CompletableFuture<Outcome> call =
        WriteRequests.checked(
            () -> swarm.transactAsync(AtomicEntry.WAIT, function).toCompletableFuture());
    exchange.answerAfter(call, () -> answer(exchange, ack, AtomicEntry.resultOf(call)));
  }

  /** Each key is read through an owned view, so nothing counts after the end of that lease. */
  private static Outcome run(
      Transaction tx,
      TransactionBody body,
      Function<SharedKey, SharedMap<String, Value>> views,
      Map<SharedKey, SharedMap<String, Value>> targets) {
    Function<SharedKey, Optional<Value>> read = place -> tx.get(views.apply(place), place.key());
    String objection = null;
    List<Found> checked = new ArrayList<>();
    for (TransactionBody.Check check : body.checks) {
      Optional<Value> present = read.apply(check.place());
      checked.add(Found.of(check.place(), present, true));
      if (objection == null && check.conditions().objection(present.orElse(null)) != null) {
        objection = TransactionBody.describe(check.place()) + " does not meet its condition.";
      }
    }
    List<Found> got = body.gets.stream().map(it -> Found.of(it, read.apply(it), true)).toList();
    if (objection != null) {
      return new Outcome(Map.of("if", checked, "get", got), objection);
    }
    // The removals come first, so a put of the same key makes a new entry.
    List<Found> removed = new ArrayList<>();
    for (SharedKey place : body.removals) {
      removed.add(Found.of(place, tx.remove(views.apply(place), place.key()), true));
    }
    List<Found> written = new ArrayList<>();
    for (TransactionBody.Put put : body.puts) {
      var map = Objects.requireNonNull(targets.get(put.place()));
      tx.put(map, put.place().key(), put.value());
      if (!put.isOwned()) {
        ((OwnerChanges) tx).dropOwner(map, put.place().key());
      }
      written.add(Found.of(put.place(), read.apply(put.place()), false));
    }
    return new Outcome(Map.of("get", got, "put", written, "remove", removed), null);
  }

  private static void answer(Exchange exchange, WriteAck ack, Outcome outcome) {
    Map<String, List<Found>> lists = new TreeMap<>(outcome.lists);
    if (outcome.objection == null) {
      ack.confirm();
      exchange.json(lists);
    } else {
      String detail = outcome.objection + AtomicEntry.NOTHING_WRITTEN;
      exchange.problem(new ApiError(HttpStatus.PRECONDITION_FAILED, detail), lists);
    }
  }
}
