package dev.starling.swarm.internal.beam;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Right;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.ValueMemory;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.host.FairPlaces;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the atomic calls of BEAM processes, and cancels each whose process ends, or whose node
 * loses its connection or the right to write. Used on the event loop.
 */
public final class OpenCalls implements ProcessHandler {
  /** For updates; as many for other calls, and again for those of nodes that may only read. */
  private static final int MOST_PLACES = 10_000;

  private final ErlNode node;
  private final LocalSwarm swarm;
  private final LocalProcess watcher;
  private final FairPlaces<Place> ofUpdates;
  private final FairPlaces<Place> ofWriters;
  private final FairPlaces<Place> ofReaders;
  private final Map<Reference, Call> byMonitor = new HashMap<>();

  /**
   * Calls end in bursts. A connection that cannot take their answers is closed, which leaves the
   * outcome of all unknown. So the expected answers may fill only half of its queue.
   */
  private final long maxAnswerBytes;

  private final Map<String, Long> answerBytesByNode = new HashMap<>();

  record Place(String map, String key) {
    /** For the calls without a key. */
    static final Place NONE = new Place("", "");
  }

  /** A call that takes a place until it is closed. */
  final class Call {
    private final Pid caller;
    private final Reference monitor;
    private final Runnable release;

    /** Whether its node had that right when the call began. */
    private final boolean mayWrite;

    private Consumer<String> cancel = why -> {};

    private Call(Pid caller, Reference monitor, Runnable release) {
      this.caller = caller;
      this.monitor = monitor;
      this.release = release;
      this.mayWrite = refusal(caller) == null;
    }

    /** Sets the action that gets the reason if the call must end early. */
    void onCancel(Consumer<String> action) {
      cancel = action;
    }

    void close() {
      if (byMonitor.remove(monitor) != null) {
        watcher.demonitor(monitor);
        release.run();
      }
    }
  }

  public OpenCalls(ErlNode node, LocalSwarm swarm, BufferMemory memory) {
    // Each call has a monitor, and would be canceled at their limit. Locks need some, too.
    int places = Math.min(MOST_PLACES, memory.nodeLimits().maxRelationsPerConnection() / 5);
    this.ofUpdates = new FairPlaces<>(places);
    this.ofWriters = new FairPlaces<>(places);
    this.ofReaders = new FairPlaces<>(places);
    this.maxAnswerBytes = memory.largestMessageBytes();
    this.node = node;
    this.swarm = swarm;
    this.watcher = node.spawn(this).permanent();
  }

  /**
   * Starts an update or a transaction if there is a place for each of its keys, and returns the
   * answer to its request.
   */
  CompletionStage<Term> openUpdate(
      Pid caller, List<Place> keys, Function<Call, CompletionStage<Term>> start) {
    return open(ofUpdates, caller, keys.isEmpty() ? List.of(Place.NONE) : keys, 0, start);
  }

  /** The same for a call without a function, which holds values of so many bytes. */
  CompletionStage<Term> open(
      Pid caller, Place place, int bytes, Function<Call, CompletionStage<Term>> start) {
    FairPlaces<Place> places = refusal(caller) == null ? ofWriters : ofReaders;
    return open(places, caller, List.of(place), bytes, start);
  }

  private CompletionStage<Term> open(
      FairPlaces<Place> places,
      Pid caller,
      List<Place> keys,
      int bytes,
      Function<Call, CompletionStage<Term>> start) {
    String peer = caller.node().name();
    long answerBytes = Math.max(bytes, keys.stream().mapToLong(this::presentBytes).sum());
    if (!hasRoomForAnswer(peer, answerBytes)) {
      return full("the answers to the atomic calls of that BEAM node would take too much memory");
    } else if (!tryTakeAll(places, keys, bytes)) {
      return full("too many atomic calls of BEAM processes wait for that key, or on this node");
    }
    expectAnswer(peer, answerBytes);
    Runnable release =
        () -> {
          keys.forEach(key -> places.release(List.of(key), bytes));
          expectAnswer(peer, -answerBytes);
        };
    Reference monitor;
    try {
      monitor = watcher.monitor(caller);
    } catch (RuntimeException e) {
      release.run();
      throw e;
    }
    Call call = new Call(caller, monitor, release);
    byMonitor.put(monitor, call);
    try {
      return start.apply(call);
    } catch (RuntimeException e) {
      call.close();
      throw e;
    }
  }

  private static boolean tryTakeAll(FairPlaces<Place> places, List<Place> keys, int bytes) {
    for (int i = 0; i < keys.size(); i++) {
      if (!places.tryTake(List.of(keys.get(i)), bytes)) {
        keys.subList(0, i).forEach(taken -> places.release(List.of(taken), bytes));
        return false;
      }
    }
    return true;
  }

  private static CompletionStage<Term> full(String why) {
    return CompletableFuture.completedFuture(
        LockRequests.error(new LockException(LockException.Reason.FULL, why)));
  }

  private long presentBytes(Place place) {
    Value present = swarm.loop().shared().getToReplace(SharedKind.MAP, place.map(), place.key());
    return present == null ? 0 : ValueMemory.bytes(present);
  }

  private boolean hasRoomForAnswer(String peer, long bytes) {
    Connection connection = node.connection(peer);
    long taken =
        answerBytesByNode.getOrDefault(peer, 0L)
            + (connection == null ? 0 : connection.pendingBytes());
    return taken == 0 || taken + bytes <= maxAnswerBytes;
  }

  private void expectAnswer(String peer, long bytes) {
    if (bytes != 0) {
      answerBytesByNode.merge(peer, bytes, (had, more) -> had + more == 0 ? null : had + more);
    }
  }

  private @Nullable String refusal(Pid caller) {
    return swarm.permissions().refusal(caller.node().name(), Right.WRITE);
  }

  /** Ends the calls of nodes that may no longer write. */
  public void handleRightsChanged() {
    for (Call call : List.copyOf(byMonitor.values())) {
      String refusal = call.mayWrite ? refusal(call.caller) : null;
      if (refusal != null) {
        call.cancel.accept(refusal);
      }
    }
  }

  @Override
  public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
    Call call = byMonitor.get(monitor);
    if (call != null) {
      call.cancel.accept("the process has ended, or its connection has");
    }
  }

  @Override
  public void message(LocalProcess self, Term message) {}
}
