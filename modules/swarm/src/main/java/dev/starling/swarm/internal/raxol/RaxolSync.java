package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.beam.BoundedExecutor;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.RaxolRecords;
import dev.starling.swarm.internal.raxol.RaxolState.Register;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the shared state and the overlays of Raxol nodes equal. One Starling node does this for the
 * whole swarm: the connected one with the smallest name. {@code docs/protocols/raxol.md} describes
 * the rules, which follow from the behavior of Raxol 2.4.
 *
 * <p>Runs outside of the event loop; one thread at a time has the lock.
 */
final class RaxolSync implements ProcessHandler {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.raxol");

  private static final Value NODE = Value.atom("node");
  private static final Atom UPDATE_ENTITY = Atom.of("update_entity");
  private static final Atom ADD_ANNOTATION = Atom.of("add_annotation");

  private final LocalSwarm swarm;
  private final Executor serial;
  private final RaxolFinder finder;
  private final RaxolWriter writer;

  private final RaxolOverlays overlays;
  private final RaxolRegisters registers;
  private final RaxolWaypoints waypoints;
  private @Nullable Subscription changes;

  RaxolSync(ErlNode node, LocalSwarm swarm) {
    this.swarm = swarm;
    this.serial = new BoundedExecutor(swarm.executor(), 1);
    this.writer = new RaxolWriter(swarm.overlay(), key -> later(() -> overwritten(key)));
    this.finder = new RaxolFinder(node, swarm, this);
    Atom self = Atom.of(swarm.self());
    this.overlays = new RaxolOverlays(node.spawn(this).permanent(), self);
    this.registers = new RaxolRegisters(self);
    this.waypoints = new RaxolWaypoints(overlays, writer);
  }

  /** Starts to look for overlays. */
  void start() {
    finder.start();
  }

  /** Runs a task after the earlier ones, outside of the event loop. */
  void later(Runnable task) {
    try {
      serial.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.log(Level.WARNING, "Raxol nodes send faster than this node can write: a change is lost");
    }
  }

  // --- overlays on other nodes

  /** Forgets everything, because another node shares the data now. */
  synchronized void stop() {
    overlays.clear();
    followIfNeeded();
    registers.clear();
    waypoints.clear();
    writer.retainRefusals(Set.of());
  }

  synchronized boolean isAttached(String beam) {
    return overlays.contains(beam);
  }

  /**
   * Starts to share data with an overlay, and copies missing entries in both directions.
   *
   * @param before a snapshot of the shared state, taken before this node requested {@code theirs}
   */
  synchronized void attach(String beam, RaxolState theirs, OverlaySnapshot before) {
    if (overlays.add(beam, theirs)) {
      LOG.log(Level.INFO, "sharing data with the Raxol overlay of {0}", beam);
      followIfNeeded();
    }
    if (overlays.count() == 1) {
      // An entry that no Raxol node has gets a first stamp again: the clock of a restarted node
      // may be lower than the last one.
      registers.retain(theirs.keys());
      writer.retainRefusals(knownKeys());
    }
    theirs.entities().forEach((id, term) -> compare(beam, OverlayKind.ENTITY, id, term, before));
    theirs
        .annotations()
        .forEach((id, term) -> compare(beam, OverlayKind.ANNOTATION, id, term, before));
    waypoints.handleFirstRead(beam, theirs.waypoints());
    overlays.introduce(beam, theirs.peers());
    fill(beam, theirs);
  }

  /**
   * Merges what an overlay has changed since {@link #attach}. Does nothing if it is not attached.
   *
   * @param second null if the state could not be read again
   */
  synchronized void handleSecondRead(String beam, RaxolState first, @Nullable RaxolState second) {
    if (second != null && overlays.contains(beam)) {
      mergeRegisters(beam, second);
      waypoints.handleSecondRead(beam, second.waypoints(), first.waypointsRemovedIn(second));
    } else {
      waypoints.cancelSecondRead(beam);
    }
  }

  /** Sends what an overlay lacks. */
  private void fill(String beam, RaxolState theirs) {
    exportRemovals();
    swarm
        .overlay()
        .snapshot()
        .forEach(
            (key, stored) -> {
              if (key.kind() == OverlayKind.WAYPOINT) {
                export(key);
                return;
              }
              Value.Dictionary value = writer.current(key);
              Register changed = value == null ? null : registers.change(key, value);
              if (changed != null) {
                writer.forgetRefusalIfStored(key);
                overlays.forward(beam, operation(key, changed));
              }
            });
    waypoints.fill(beam);
    List<Term> operations = new ArrayList<>();
    registers.forEach(
        (key, register) -> {
          TupleTerm operation = operation(key, register);
          if (!theirs.has(operation)) {
            operations.add(operation);
          }
        });
    overlays.send(beam, operations);
  }

  @Override
  public void down(LocalProcess watcher, Reference monitor, Term object, Term reason) {
    if (object instanceof TupleTerm name && name.get(1) instanceof Atom beam) {
      finder.lost(beam.name());
      later(() -> detach(beam.name()));
    }
  }

  private synchronized void detach(String beam) {
    overlays.remove(beam);
    followIfNeeded();
  }

  /** Listens to changes of the shared state only while there are overlays. */
  private void followIfNeeded() {
    if (overlays.count() == 0 && changes != null) {
      changes.close();
      changes = null;
    } else if (overlays.count() > 0 && changes == null) {
      changes =
          swarm
              .events()
              .subscribe(event -> event instanceof SwarmEvent.OverlayChanged, this::changed);
    }
  }

  // --- changes of Raxol nodes

  /**
   * A Raxol node sent changes, or its whole state. Completes when they are applied, so that their
   * memory counts toward the limit for function calls until then.
   */
  CompletionStage<Term> received(Term from, Term content) {
    return CompletableFuture.supplyAsync(
        () -> {
          receive(from, content);
          return Atom.OK;
        },
        serial);
  }

  private synchronized void receive(Term from, Term content) {
    if (!(from instanceof Atom beam && overlays.contains(beam.name()))) {
      return; // Another node shares the data of this overlay, or the next check finds it.
    }
    RaxolState whole = RaxolState.read(content);
    if (whole != null) {
      mergeRegisters(beam.name(), whole);
    } else if (content instanceof ListTerm operations) {
      operations.elements().forEach(operation -> apply(beam.name(), operation));
    }
  }

  private void mergeRegisters(String beam, RaxolState theirs) {
    theirs.entities().forEach((id, term) -> merge(beam, OverlayKind.ENTITY, id, term));
    theirs.annotations().forEach((id, term) -> merge(beam, OverlayKind.ANNOTATION, id, term));
  }

  private void apply(String beam, Term operation) {
    if (operation instanceof TupleTerm tuple && tuple.arity() == 3) {
      if (tuple.get(0).equals(UPDATE_ENTITY)) {
        write(beam, OverlayKind.ENTITY, tuple.get(1), tuple.get(2));
      } else if (tuple.get(0).equals(ADD_ANNOTATION)) {
        write(beam, OverlayKind.ANNOTATION, tuple.get(1), tuple.get(2));
      }
    } else if (operation instanceof TupleTerm tuple
        && tuple.arity() == 2
        && tuple.get(1) instanceof MapTerm waypoint) {
      waypoints.apply(beam, tuple.get(0), waypoint);
    }
  }

  /**
   * Takes over a new write of a Raxol node. Its stamp is lower than that of an earlier write if the
   * other writer was started first. All overlays then get it with a higher one.
   */
  private void write(String beam, OverlayKind kind, Term id, Term term) {
    Register register = Register.read(term);
    OverlayKey key = RaxolState.key(kind, id);
    if (register == null || register.equals(registers.get(key))) {
      return;
    }
    if (registers.merge(key, register)) {
      overlays.forward(beam, TupleTerm.of(operationName(kind), id, term));
    } else {
      overlays.sendToAll(operation(key, registers.replace(key, register.value())));
    }
    writer.write(key, register.value());
  }

  /**
   * Takes over a register unless a newer one is known. If only its stamp is new, the shared state
   * may already have a later value.
   */
  private void merge(String beam, OverlayKind kind, Term id, Term term) {
    Register register = Register.read(term);
    OverlayKey key = RaxolState.key(kind, id);
    Register known = registers.get(key);
    if (register != null && registers.merge(key, register)) {
      overlays.forward(beam, TupleTerm.of(operationName(kind), id, term));
      if (known == null || !known.hasValueOf(register)) {
        writer.write(key, register.value());
      }
    }
  }

  /**
   * Same as {@link #merge}, but an entry that has changed here since it was last shared keeps the
   * value of this side, unless that came from a Raxol node: the overlay then has a newer one, which
   * no node has shared yet. If a value from a Raxol node arrived after {@code before} was taken,
   * the register may be stale. This method then skips the entry, and the second read of the state
   * merges it.
   */
  private void compare(String beam, OverlayKind kind, Term id, Term term, OverlaySnapshot before) {
    OverlayKey key = RaxolState.key(kind, id);
    Register register = Register.read(term);
    Value.Dictionary ours = writer.current(key);
    boolean isOfRaxol = ours != null && isOfRaxol(ours);
    if (isOfRaxol && !Objects.equals(ours, before.get(kind, key.id()))) {
      return;
    }
    if (register != null && ours != null && !isOfRaxol && registers.differs(key, ours)) {
      var unused = registers.merge(key, register);
    } else {
      merge(beam, kind, id, term);
    }
  }

  /** Returns whether a Raxol node was the last to write an entity. Raxol adds its name. */
  private boolean isOfRaxol(Value.Dictionary entity) {
    return entity.entries().get(NODE) instanceof Value.Symbol writer
        && !writer.name().equals(swarm.self())
        && swarm
            .monitor()
            .health(writer.name())
            .filter(health -> health.kind() == PeerKind.STARLING)
            .isEmpty();
  }

  // --- changes of the shared state

  private synchronized void changed(SwarmEvent event) {
    if (overlays.count() == 0) {
      return;
    }
    if (event instanceof SwarmEvent.OverlayChanged change) {
      export(new OverlayKey(change.kind(), change.id()));
    } else {
      exportRemovals();
      swarm.overlay().snapshot().forEach((key, value) -> export(key));
    }
  }

  /** Exports removals whose events were dropped, or happened while no overlay was attached. */
  private void exportRemovals() {
    for (OverlayKey key : knownKeys()) {
      if (writer.current(key) == null) {
        export(key);
      }
    }
  }

  /** Returns the keys of all entries that Raxol nodes have. */
  private Set<OverlayKey> knownKeys() {
    Set<OverlayKey> keys = new HashSet<>(waypoints.keys());
    registers.forEach((key, register) -> keys.add(key));
    return keys;
  }

  private synchronized void overwritten(OverlayKey key) {
    if (overlays.count() > 0) {
      export(key);
    }
  }

  /** Sends the current value of an entry to all Raxol nodes, unless they have it. */
  private void export(OverlayKey key) {
    Value.Dictionary value = writer.current(key);
    if (value != null) {
      writer.forgetRefusalIfStored(key);
    } else if (writer.wasRefused(key)) {
      return; // Nobody has removed it, so Raxol nodes keep it.
    }
    if (key.kind() == OverlayKind.WAYPOINT) {
      waypoints.export(key, value);
      return;
    }
    Register changed = value == null ? registers.remove(key) : registers.change(key, value);
    if (changed != null) {
      overlays.sendToAll(operation(key, changed));
    }
  }

  private static TupleTerm operation(OverlayKey key, Register register) {
    Term original = register.value() instanceof MapTerm record ? record.get("id") : null;
    Term id =
        original != null && RaxolRecords.text(original).equals(key.id())
            ? original
            : BinaryTerm.utf8(key.id());
    return TupleTerm.of(operationName(key.kind()), id, register.toTerm());
  }

  private static Atom operationName(OverlayKind kind) {
    return kind == OverlayKind.ENTITY ? UPDATE_ENTITY : ADD_ANNOTATION;
  }

  @Override
  public void message(LocalProcess watcher, Term message) {}
}
