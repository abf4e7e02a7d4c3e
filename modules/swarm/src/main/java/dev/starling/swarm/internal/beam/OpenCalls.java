package dev.starling.swarm.internal.beam;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Right;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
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
  private static final int PLACES = 10_000;

  private final LocalSwarm swarm;
  private final LocalProcess watcher;
  private final FairPlaces<Place> ofUpdates = new FairPlaces<>(PLACES);
  private final FairPlaces<Place> ofWriters = new FairPlaces<>(PLACES);
  private final FairPlaces<Place> ofReaders = new FairPlaces<>(PLACES);
  private final Map<Reference, Call> byMonitor = new HashMap<>();

  record Place(String map, String key) {}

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

  public OpenCalls(ErlNode node, LocalSwarm swarm) {
    this.swarm = swarm;
    this.watcher = node.spawn(this).permanent();
  }

  /** Starts an update if there is a place for it, and returns the answer to its request. */
  CompletionStage<Term> openUpdate(
      Pid caller, Place place, Function<Call, CompletionStage<Term>> start) {
    return open(ofUpdates, caller, place, 0, start);
  }

  /** The same for a call without a function, which holds values of so many bytes. */
  CompletionStage<Term> open(
      Pid caller, Place place, int bytes, Function<Call, CompletionStage<Term>> start) {
    return open(refusal(caller) == null ? ofWriters : ofReaders, caller, place, bytes, start);
  }

  private CompletionStage<Term> open(
      FairPlaces<Place> places,
      Pid caller,
      Place place,
      int bytes,
      Function<Call, CompletionStage<Term>> start) {
    Reference monitor = watcher.monitor(caller);
    if (!places.tryTake(place, bytes)) {
      watcher.demonitor(monitor);
      String why = "too many atomic calls of BEAM processes wait for that key, or on this node";
      return CompletableFuture.completedFuture(
          LockRequests.error(new LockException(LockException.Reason.FULL, why)));
    }
    Call call = new Call(caller, monitor, () -> places.release(place, bytes));
    byMonitor.put(monitor, call);
    try {
      return start.apply(call);
    } catch (RuntimeException e) {
      call.close();
      throw e;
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
