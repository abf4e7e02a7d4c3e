package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.NodeHealth;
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
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.beam.BoundedExecutor;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.RaxolRecords;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.host.Mirroring;
import dev.starling.swarm.internal.raxol.RaxolFinder.Found;
import dev.starling.swarm.internal.raxol.RaxolState.Register;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the shared state and the overlays of Raxol nodes equal. For each overlay, one Starling node
 * does this for the whole swarm. {@code docs/internals/protocols/raxol.md} describes the rules,
 * which follow from the behavior of Raxol 2.4.
 *
 * <p>Runs outside of the event loop; one thread at a time has the lock.
 */
final class RaxolSync implements ProcessHandler {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.raxol");

  private static final Value NODE = Value.atom("node");

  private final LocalSwarm swarm;
  private final Executor serial;
  private final RaxolFinder finder;
  private final RaxolWriter writer;

  private final RaxolOverlays overlays;
  private final RaxolRegisters registers;
  private final RaxolWaypoints waypoints;
  private final RaxolEchoes echoes = new RaxolEchoes(System::nanoTime);

  /** The connected BEAM nodes whose overlays another node of this swarm shares. */
  private final Set<String> sharedByOthers = new HashSet<>();

  /** When another Starling node was last seen among the members. */
  private volatile long otherNodeNanos = System.nanoTime() - RaxolEchoes.MEMORY_NANOS;

  private @Nullable Subscription changes;

  RaxolSync(ErlNode node, LocalSwarm swarm) {
    this.swarm = swarm;
    this.serial = new BoundedExecutor(swarm.executor(), 1);
    this.writer = new RaxolWriter(swarm.overlay(), key -> later(() -> overwritten(key)));
    this.finder = new RaxolFinder(node, swarm, this);
    Atom self = Atom.of(swarm.self());
    this.overlays = new RaxolOverlays(node.spawn(this).permanent(), self);
    this.registers =
        new RaxolRegisters(self, (key, id, hasReturned) -> erase(node, key, id, hasReturned));
    this.waypoints = new RaxolWaypoints(overlays, writer);
  }

  /**
   * Deletes an id from all overlays. One that has returned also goes from their other peers: linked
   * overlays with different sharers would hand it back and forth with their whole states.
   */
  private void erase(ErlNode node, OverlayKey key, Term id, boolean hasReturned) {
    Predicate<String> peers = peer -> hasReturned && !overlays.contains(peer) && !isStarling(peer);
    overlays.nodes().forEach(beam -> RaxolEraser.erase(node, beam, key.kind(), id, peers));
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

  /** Leaves an overlay to another node. Forgets everything if this node then has none. */
  synchronized void leave(String beam) {
    if (sharedByOthers.add(beam)) {
      sharedByOthers.removeIf(other -> !isConnected(other));
    }
    if (overlays.contains(beam)) {
      LOG.log(Level.INFO, "another node now shares data with the Raxol overlay of {0}", beam);
      detach(beam);
    }
    if (overlays.count() == 0) {
      registers.retain(Set.of());
      waypoints.clear();
      writer.retainRefusals(Set.of());
    }
  }

  /** Takes no lock, so the event loop may call it. */
  boolean isAttached(String beam) {
    return overlays.contains(beam);
  }

  /** Takes no lock either. */
  boolean hasOverlays() {
    return overlays.count() > 0;
  }

  /** Notes that the swarm has another Starling node. Takes no lock. */
  void handleOtherNode() {
    otherNodeNanos = System.nanoTime();
  }

  /** See {@link RaxolFinder#addTo}. */
  Requests addTo(Requests requests) {
    return finder.addTo(requests);
  }

  /**
   * Starts to share data with overlays, and copies missing entries in both directions.
   *
   * @param before a snapshot of the shared state, taken before this node requested their states
   * @return those that were not attached yet
   */
  synchronized List<Found> attach(List<Found> found, OverlaySnapshot before) {
    List<Found> fresh = found.stream().filter(each -> !overlays.contains(each.beam())).toList();
    Map<String, RaxolClock> clocks = overlays.clocks();
    fresh.forEach(each -> clocks.put(each.beam(), each.clock()));
    Map<OverlayKey, Value.Dictionary> gone =
        waypoints.catchUp(fresh.stream().map(Found::state).toList());
    for (Found each : fresh) {
      String beam = each.beam();
      RaxolState theirs = each.state();
      overlays.add(beam, theirs, each.clock());
      sharedByOthers.remove(beam);
      LOG.log(Level.INFO, "sharing data with the Raxol overlay of {0}", beam);
      followIfNeeded();
      if (overlays.count() == 1) {
        // An entry that no Raxol node has gets a first stamp again: the clock of a restarted node
        // may be lower than the last one.
        registers.retain(theirs.keys());
        writer.retainRefusals(knownKeys());
      }
      forEachRegister(theirs, (key, register) -> compare(beam, key, register, before, clocks));
      waypoints.handleFirstRead(beam, waypoints.without(gone, beam, theirs.waypoints()));
      overlays.introduce(beam, theirs.peers());
      fill(beam, theirs);
    }
    return fresh;
  }

  private void forEachRegister(RaxolState theirs, BiConsumer<OverlayKey, Register> action) {
    theirs.entities().forEach((id, term) -> read(OverlayKind.ENTITY, id, term, action));
    theirs.annotations().forEach((id, term) -> read(OverlayKind.ANNOTATION, id, term, action));
  }

  private void read(OverlayKind kind, Term id, Term term, BiConsumer<OverlayKey, Register> action) {
    OverlayKey key = RaxolState.key(kind, id);
    Register register = registers.read(key, id, term);
    if (register != null) {
      action.accept(key, register);
    }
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
    Mirroring.read(swarm.overlay()::snapshot)
        .forEach((key, stored) -> {
          if (key.kind() == OverlayKind.WAYPOINT) {
            export(key);
            return;
          }
          Value.Dictionary value = writer.current(key);
          if (value != null && registers.differs(key, value)) {
            registers.replace(key, value, writer.writtenMillis(key));
            writer.forgetRefusalIfStored(key);
            overlays.forwardUpdates(beam, registers.updates(key));
          }
        });
    waypoints.fill(beam);
    overlays.update(
        beam,
        registers.keys().stream()
            .flatMap(key -> registers.updates(key).stream())
            .filter(update -> !theirs.has(update))
            .toList());
  }

  @Override
  public void down(LocalProcess watcher, Reference monitor, Term object, Term reason) {
    if (object instanceof TupleTerm name && name.get(1) instanceof Atom beam) {
      handleLost(beam.name());
    }
  }

  /** An overlay sends no more changes to this node. Called on the event loop. */
  void handleLost(String beam) {
    finder.lost(beam);
    later(() -> detach(beam));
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
    Map<String, RaxolClock> clocks = overlays.clocks();
    forEachRegister(theirs, (key, register) -> mergeUnlessShared(beam, key, register, clocks));
  }

  /**
   * Same as {@link #merge}, unless the write reaches the shared state another way. To write it a
   * second time would undo a later change.
   */
  private void mergeUnlessShared(
      String beam, OverlayKey key, Register register, Map<String, RaxolClock> clocks) {
    Register known = registers.get(key);
    if (known != null && (!register.isNewerThan(known) || known.hasValueOf(register))) {
      merge(beam, key, register, clocks);
    } else if (echoes.includes(key, register.value()) && mayHaveOtherSharers()) {
      // Keeps only its stamp, so that the present value gets a higher one.
      var unused = registers.merge(key, register, writer.writtenMillis(key));
      export(key);
    } else if (!hasOtherSharer(register)) {
      echoes.forget(key);
      merge(beam, key, register, clocks);
    }
  }

  /**
   * Returns whether another node shares the overlay that wrote an entity. If the entity was changed
   * again at once, this node has never had that value.
   */
  private boolean hasOtherSharer(Register register) {
    return register.value() instanceof MapTerm record
        && record.get("node") instanceof Atom author
        && sharedByOthers.contains(author.name())
        && isConnected(author.name());
  }

  /**
   * The only Starling node knows each stamp that it has made, so it gets no echoes. The stamps of
   * one that has just left are still in the overlays.
   */
  private boolean mayHaveOtherSharers() {
    return System.nanoTime() - otherNodeNanos < RaxolEchoes.MEMORY_NANOS
        || swarm.monitor().all().stream().anyMatch(member -> member.kind() == PeerKind.STARLING);
  }

  private boolean isConnected(String node) {
    return swarm.monitor().health(node).filter(NodeHealth::connected).isPresent();
  }

  private void apply(String beam, Term operation) {
    if (operation instanceof TupleTerm tuple && tuple.arity() == 3) {
      BiConsumer<OverlayKey, Register> write =
          (key, register) -> write(beam, key, register, System.currentTimeMillis());
      if (tuple.get(0).equals(RaxolUpdate.UPDATE_ENTITY)) {
        read(OverlayKind.ENTITY, tuple.get(1), tuple.get(2), write);
      } else if (tuple.get(0).equals(RaxolUpdate.ADD_ANNOTATION)) {
        read(OverlayKind.ANNOTATION, tuple.get(1), tuple.get(2), write);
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
  private void write(String beam, OverlayKey key, Register register, long atMillis) {
    Register known = registers.get(key);
    if (known != null && register.hasStampOf(known) && register.hasValueOf(known)) {
      return;
    }
    echoes.note(key, register.value());
    if (registers.merge(key, register, atMillis)) {
      overlays.forwardUpdates(beam, registers.updates(key));
    } else {
      registers.replace(key, register.value(), atMillis);
      overlays.updateAll(registers.updates(key));
    }
    writer.write(key, register.value());
  }

  /**
   * Takes over a register unless a newer one is known. If only its stamp is new, the shared state
   * may already have a later value.
   */
  private void merge(
      String beam, OverlayKey key, Register register, Map<String, RaxolClock> clocks) {
    Register known = registers.get(key);
    if (registers.merge(key, register, writtenMillis(key, register, clocks))) {
      overlays.forwardUpdates(beam, registers.updates(key));
      if (known == null || !known.hasValueOf(register)) {
        writer.write(key, register.value());
      }
    }
  }

  /**
   * Same as {@link #merge}, for an overlay that was not attached. If this side has a value that no
   * Raxol node wrote, the later write wins. A value that came from a Raxol node always yields: the
   * overlay then has a newer one, which no node has shared yet. If such a value arrived after
   * {@code before} was taken, the register may be stale. This method then skips the entry, and the
   * second read of the state merges it.
   */
  private void compare(
      String beam,
      OverlayKey key,
      Register register,
      OverlaySnapshot before,
      Map<String, RaxolClock> clocks) {
    Value.Dictionary ours = writer.current(key);
    if (ours == null || isOfRaxol(ours)) {
      if (ours == null || ours.equals(before.get(key.kind(), key.id()))) {
        merge(beam, key, register, clocks);
      }
      return;
    }
    long theirMillis = RaxolClock.writtenMillis(key.kind(), register, clocks);
    if (theirMillis > writer.writtenMillis(key)
        && !register.hasStampOf(registers.get(key))
        && !RaxolRecords.isRemoved(register.value())) {
      write(beam, key, register, theirMillis);
    } else if (theirMillis == 0 && !registers.differs(key, ours)) {
      merge(beam, key, register, clocks); // Its writer is unknown, so the stamps decide.
    } else {
      // Keeps only its stamp: fill() then sends the value of this side with a higher one.
      var unused = registers.merge(key, register, writer.writtenMillis(key));
    }
  }

  /** Returns when a register was written, as far as that is known; otherwise its entry here. */
  private long writtenMillis(OverlayKey key, Register register, Map<String, RaxolClock> clocks) {
    long millis = RaxolClock.writtenMillis(key.kind(), register, clocks);
    return millis == 0 ? writer.writtenMillis(key) : millis;
  }

  /** Returns whether a Raxol node was the last to write an entity. Raxol adds its name. */
  private boolean isOfRaxol(Value.Dictionary entity) {
    return entity.entries().get(NODE) instanceof Value.Symbol writer && !isStarling(writer.name());
  }

  private boolean isStarling(String node) {
    return node.equals(swarm.self())
        || swarm.monitor().health(node).filter(it -> it.kind() == PeerKind.STARLING).isPresent();
  }

  // --- changes of the shared state

  private synchronized void changed(SwarmEvent event) {
    if (overlays.count() == 0) {
      return;
    }
    if (event instanceof SwarmEvent.OverlayChanged change) {
      OverlayKey key = new OverlayKey(change.kind(), change.id());
      Value.Dictionary after = change.after();
      if (after != null && key.kind() != OverlayKind.WAYPOINT && registers.differs(key, after)) {
        echoes.note(key, RaxolRecords.of(key, after));
      }
      export(key, isRepetition(key, change));
      if (key.kind() == OverlayKind.WAYPOINT) {
        waypoints.sendReceipts(overlays.nodes(), List.of(key));
      }
    } else {
      exportRemovals();
      Mirroring.read(swarm.overlay()::snapshot).forEach((key, value) -> export(key));
      waypoints.sendReceipts(overlays.nodes(), waypoints.keys());
    }
  }

  /** Returns whether an entity was written again, which keeps it from becoming stale in Raxol. */
  private boolean isRepetition(OverlayKey key, SwarmEvent.OverlayChanged change) {
    Value.Dictionary before = change.before();
    Value.Dictionary after = change.after();
    return key.kind() == OverlayKind.ENTITY
        && before != null
        && after != null
        && after.equals(writer.current(key))
        && RaxolRecords.isSame(key, RaxolRecords.of(key, before), after);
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
    keys.addAll(registers.keys());
    return keys;
  }

  private synchronized void overwritten(OverlayKey key) {
    if (overlays.count() > 0) {
      export(key);
    }
  }

  /** Sends the current value of an entry to all Raxol nodes, unless they have it. */
  private void export(OverlayKey key) {
    export(key, false);
  }

  private void export(OverlayKey key, boolean evenIfSame) {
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
    if (value != null && (evenIfSame || registers.differs(key, value))) {
      registers.replace(key, value, writer.writtenMillis(key));
      overlays.updateAll(registers.updates(key));
    } else if (value == null && registers.remove(key)) {
      overlays.updateAll(registers.updates(key));
    }
  }

  @Override
  public void message(LocalProcess watcher, Term message) {}
}
