package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Token;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.guard.LeaseScope;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The request {@code {guarded, Lease, Request}}, with which any process of a BEAM node writes under
 * a lock or shard that another one holds. Used on the event loop.
 *
 * <p>A write can wait in a connection until long after its lease. So this node keeps the guards of
 * ended leases, and refuses a write whose lease it does not know.
 */
public final class GuardedRequests {
  /** The shards of four full groups. Beyond that, the oldest lease is forgotten. */
  private static final int MAX_ENDED = 4_096;

  /**
   * Names a lease.
   *
   * @param node the BEAM node of its holder
   */
  record Id(String node, Term lease) {
    static Id ofLock(Pid holder, String name, Token token) {
      return new Id(
          holder.node().name(),
          TupleTerm.of(Atom.of("lock"), BinaryTerm.utf8(name), StarlingRequests.token(token)));
    }

    static Id ofShard(Pid owner, String name, int shard, Token token) {
      return new Id(
          owner.node().name(),
          TupleTerm.of(
              Atom.of("shard"),
              BinaryTerm.utf8(name),
              IntegerTerm.of(shard),
              StarlingRequests.token(token)));
    }
  }

  /** The guard is null if the lease carries no data. */
  private final Map<Id, @Nullable Guard> open = new HashMap<>();

  private final Map<Id, @Nullable Guard> ended = new LinkedHashMap<>();

  /** Adds the request to {@code requests}. The inner one needs its own right. */
  public void addTo(Requests requests) {
    requests.queryAsync("guarded", 2, args -> handle(requests, args));
  }

  void begin(Id lease, @Nullable Guard guard) {
    open.put(lease, guard);
  }

  void end(Id lease) {
    if (open.containsKey(lease)) {
      ended.put(lease, open.remove(lease));
    }
    if (ended.size() > MAX_ENDED) {
      ended.remove(ended.keySet().iterator().next());
    }
  }

  private CompletionStage<Term> handle(Requests requests, RequestArguments args) {
    Id lease = new Id(args.node(), args.term(0));
    Map<Id, @Nullable Guard> known = open.containsKey(lease) ? open : ended;
    if (!known.containsKey(lease)) {
      throw args.wrong(
          0,
          "{lock, Name, Token} or {shard, Name, Shard, Token} of a lease that this node has granted"
              + " to the caller's node, and that has not ended long ago");
    }
    LeaseScope scope = LeaseScope.enterTask(known.get(lease));
    try {
      return requests.handle(args.node(), args.caller(), args.term(1));
    } finally {
      scope.close();
    }
  }
}
