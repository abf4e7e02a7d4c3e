package dev.starling.swarm.internal.beam;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.api.ShardGroup;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Ownership;
import dev.starling.core.lock.client.ShardClaim;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Shards;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.loop.CoreAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The requests of BEAM nodes for shards. Used on the event loop.
 *
 * <p>Each process is a participant of its own. It asks again and again which shards it may run and
 * for how long, and names those that it still runs. <b>A shard moves only when the process no
 * longer names it, or that time has passed.</b> The end of the process or of its connection frees
 * nothing early, since its children may still run.
 */
public final class ShardRequests implements ProcessHandler {
  private static final int MAX_PARTICIPANTS = 64;

  /** A process that has no lease to keep must ask again within this time. */
  private static final long MIN_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  private final LocalSwarm swarm;
  private final CoreAccess loop;
  private final GuardedRequests guarded;
  private final LocalProcess process;
  private final Map<Key, Participant> participants = new HashMap<>();

  private record Key(Pid pid, String name) {}

  public ShardRequests(ErlNode node, LocalSwarm swarm, GuardedRequests guarded) {
    this.swarm = swarm;
    this.loop = swarm.loop();
    this.guarded = guarded;
    this.process = node.spawn(this).permanent();
  }

  /** Adds all requests to {@code requests}. */
  public void addTo(Requests requests) {
    requests
        .command(Right.WRITE, "own", 3, this::own)
        .query("decline", 1, this::decline)
        .query("disown", 1, this::disown)
        .queryAsync("owner", 3, this::owner)
        .queryAsync(
            "shards",
            0,
            args ->
                swarm
                    .shards()
                    .list()
                    .thenApply(ShardRequests::groups)
                    .exceptionally(LockRequests::error));
  }

  private Shards group(RequestArguments args) {
    if (!(args.term(1) instanceof IntegerTerm count
        && count.isLong()
        && count.small() >= 1
        && count.small() <= ShardGroup.MAX_COUNT)) {
      throw args.wrong(1, "the number of shards, 1 to " + ShardGroup.MAX_COUNT);
    }
    return swarm.shards().group(args.name(0), (int) count.small());
  }

  private CompletionStage<Term> owner(RequestArguments args) {
    return group(args)
        .ownerOf(args.name(2))
        .<Term>thenApply(node -> TupleTerm.of(Atom.OK, node.map(Atom::of).orElse(Atom.NIL)))
        .exceptionally(LockRequests::error);
  }

  private static Term groups(List<ShardGroup> groups) {
    return new ListTerm(
        groups.stream()
            .<Term>map(group ->
                MapTerm.of(
                    Atom.of("name"),
                    BinaryTerm.utf8(group.name()),
                    Atom.of("count"),
                    IntegerTerm.of(group.count()),
                    Atom.of("participants"),
                    MapRequests.toTerm(group.participants(), Atom::of, ShardRequests::numbers)))
            .toList());
  }

  private static Term numbers(List<Integer> shards) {
    return new ListTerm(shards.stream().map(ShardRequests::number).toList());
  }

  private static Term number(int shard) {
    return IntegerTerm.of(shard);
  }

  private static Key key(RequestArguments args) {
    if (!args.caller().node().name().equals(args.node())) {
      throw new IllegalArgumentException("a node can own shards only for its own processes");
    }
    return new Key(args.caller(), args.name(0));
  }

  private CompletionStage<Term> own(RequestArguments args) {
    Key key = key(args);
    int count = group(args).count();
    if (!(args.term(2) instanceof MapTerm running)) {
      throw args.wrong(2, "a map from the shards that still run to their tokens");
    }
    if (!participants.containsKey(key) && participants.size() >= MAX_PARTICIPANTS) {
      throw new IllegalStateException(
          MAX_PARTICIPANTS + " BEAM processes own shards through this node, the maximum");
    }
    Participant participant = participants.computeIfAbsent(key, any -> new Participant(key, count));
    if (participant.count != count) {
      throw args.wrong(1, participant.count + " for as long as this process takes part");
    }
    CompletableFuture<Term> answer = new CompletableFuture<>();
    loop.input((core, now) -> {
      Term term = participant.renew(core, now, running);
      loop.afterInput(() -> answer.complete(term));
    });
    return answer;
  }

  private Term decline(RequestArguments args) {
    Participant participant = participants.get(key(args));
    if (participant != null) {
      loop.input(participant::decline);
    }
    return Atom.OK;
  }

  private Term disown(RequestArguments args) {
    Participant participant = participants.get(key(args));
    if (participant != null) {
      loop.input((core, now) -> participant.leave(core, now, true));
    }
    return Atom.OK;
  }

  @Override
  public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
    for (Participant participant : List.copyOf(participants.values())) {
      if (participant.monitor.equals(monitor)) {
        loop.input((core, now) -> participant.leave(core, now, false));
      }
    }
  }

  @Override
  public void message(LocalProcess self, Term message) {}

  private final class Participant {
    private final Key key;
    private final int count;
    private final Reference monitor;
    private final ShardRest rest = new ShardRest();
    private @Nullable ShardClaim claim;
    private Ownership ownership = Ownership.NONE;

    /** From then on, the process runs nothing unless it has asked again. */
    private long silentNanos;

    Participant(Key key, int count) {
      this.key = key;
      this.count = count;
      this.monitor = process.monitor(key.pid);
    }

    Term renew(SwarmCore core, Now now, MapTerm running) {
      if (!equals(participants.get(key))) {
        return granted(Map.of(), 0); // It has left while the request waited.
      }
      if (claim == null) {
        silentNanos = now.nanos();
        claim = core.locks().shards(now).join(now, key.name, count, this::handleChanged);
      }
      if (rest.endIfDue(now.nanos())) {
        core.locks().shards(now).decline(now, claim, Map.of(), false);
        core.problems().solved(ProblemCause.TASK_FAILING, subject());
      }
      Map<Integer, Token> stopped = new HashMap<>(ownership.stopping());
      stopped.keySet().removeIf(shard -> running.get(number(shard)) != null);
      core.locks().shards(now).stopped(now, Objects.requireNonNull(claim), stopped);

      long leftNanos = ownership.leftNanos(now);
      long waitNanos = Math.max(leftNanos, MIN_SILENCE_NANOS);
      silentNanos = now.nanos() + Math.max(waitNanos, silentNanos - now.nanos());
      if (ownership.owned().isEmpty() && running.size() == 0) {
        for (Problem problem : core.problems().all()) {
          if (problem.kind() == Problem.Kind.SHARDS && problem.about().equals(key.name)) {
            return TupleTerm.of(Atom.of("error"), BinaryTerm.utf8(problem.text()));
          }
        }
      }
      return granted(leftNanos > 0 ? ownership.owned() : Map.of(), leftNanos);
    }

    /** Its shards go to the others once they have stopped, or return if all others fail, too. */
    void decline(SwarmCore core, Now now) {
      if (claim != null && equals(participants.get(key))) {
        rest.begin(now.nanos());
        core.locks().shards(now).decline(now, claim, ownership.owned(), true);
        String text = "all shards of " + subject() + " keep failing; see the log of that node";
        core.problems().report(now.epochMillis(), ProblemCause.TASK_FAILING, subject(), text);
      }
    }

    private String subject() {
      return key.name + " on " + key.pid.node().name();
    }

    private Term granted(Map<Integer, Token> shards, long nanos) {
      return TupleTerm.of(
          Atom.OK,
          MapRequests.toTerm(shards, ShardRequests::number, StarlingRequests::token),
          IntegerTerm.of(TimeUnit.NANOSECONDS.toMillis(nanos)));
    }

    /** Also called for each renewal of the lease, so silence needs no timer. */
    private void handleChanged(Ownership next) {
      boolean differs = !next.owned().equals(ownership.owned());
      followLeases(next);
      ownership = next;
      loop.afterInput(() -> {
        if (differs && equals(participants.get(key))) {
          Term event = TupleTerm.of(Atom.of("shards"), BinaryTerm.utf8(key.name));
          process.send(key.pid, StarlingRequests.event(event));
        }
        loop.input(this::leaveIfSilent);
      });
    }

    private void followLeases(Ownership next) {
      Map<Integer, Token> before = running(ownership);
      Map<Integer, Token> after = running(next);
      before.forEach((shard, token) -> {
        if (!token.equals(after.get(shard))) {
          guarded.end(GuardedRequests.Id.ofShard(key.pid, key.name, shard, token));
        }
      });
      after.entrySet().removeAll(before.entrySet());
      after.forEach((shard, token) -> {
        WriteGuard writeGuard = next.writeGuards().get(shard);
        guarded.begin(
            GuardedRequests.Id.ofShard(key.pid, key.name, shard, token),
            writeGuard == null ? null : new Guard(loop.shared(), writeGuard));
      });
      if (!after.isEmpty()) {
        loop.afterInput(loop.shared()::dropSucceeded);
      }
    }

    private static Map<Integer, Token> running(Ownership ownership) {
      Map<Integer, Token> shards = new HashMap<>(ownership.owned());
      shards.putAll(ownership.stopping());
      return shards;
    }

    private void leaveIfSilent(SwarmCore core, Now now) {
      if (now.nanos() - silentNanos > 0) {
        leave(core, now, true);
      }
    }

    /** Unless they have stopped, the shards move when their lease has ended. */
    void leave(SwarmCore core, Now now, boolean stopped) {
      ShardClaim own = claim;
      if (!participants.remove(key, this)) {
        return;
      }
      process.demonitor(monitor);
      core.problems().solved(ProblemCause.TASK_FAILING, subject());
      if (own != null) {
        core.locks().shards(now).leave(now, own);
        core.locks().shards(now).stopped(now, own, stopped ? ownership.stopping() : Map.of());
      }
    }
  }
}
