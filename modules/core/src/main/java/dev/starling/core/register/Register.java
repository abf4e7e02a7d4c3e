package dev.starling.core.register;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.leaf.LeafProblems;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.slice.Agenda;
import dev.starling.core.slice.Slices;
import dev.starling.core.time.SwarmTime;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entries of the leaves that are connected to this base. Each leaf has one visit on the
 * agenda, which writes its entry if that is due. Pings and news only update what the next visit
 * will write. Not thread-safe.
 */
public final class Register implements PeerListener, Timed {
  private static final long MINUTE_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;

  /**
   * The base that has written an entry renews it first, and the others wait this much longer.
   * Otherwise each base of a leaf would write the same news.
   */
  private static final long TURN_MILLIS = 30_000;

  /** Tags that are too large for the hello follow it, and get this long to arrive. */
  private static final long FIRST_WRITE_MILLIS = 1_000;

  /** Between two slices, so that a fleet that reconnects leaves room for its own writes. */
  private static final long PAUSE_MILLIS = 50;

  /** A write costs more than other work for a leaf, so a step takes half the usual number. */
  private static final Slices SLICES = new Slices(32, 32);

  private final String map;
  private final FeedParts parts;
  private final LabelExchange labels;
  private final LeafProblems reports;
  private final BooleanSupplier serves;
  private final RegisterWatch watch;

  /** The connected leaves, and those that have gone within the last minutes. */
  private final Map<String, SeenLeaf> leaves = new HashMap<>();

  private final Agenda agenda = new Agenda();
  private LeafCertificate.Source certificates = LeafCertificate.Source.NONE;
  private long resumeNanos;

  /**
   * Creates the register of a base that starts.
   *
   * @param serves whether this node has the data of its swarm, and is not leaving
   */
  public Register(
      String map,
      FeedParts parts,
      LabelExchange labels,
      LeafProblems reports,
      BooleanSupplier serves) {
    this.map = map;
    this.parts = parts;
    this.labels = labels;
    this.reports = reports;
    this.serves = serves;
    this.watch = new RegisterWatch(map, parts, this::demandsRenewal, this::handleRemoved);
    labels.watch(this::observe);
    reports.watch(this::observe);
  }

  /** Sets where certificates come from. Call this before the first input. */
  public void useCertificates(LeafCertificate.Source source) {
    certificates = source;
  }

  /** Returns the number of registered leaves whose certificate needs a renewal. */
  public int certificatesDue() {
    return watch.certificatesDue();
  }

  /** Returns the leaves without a certificate of their own, also those that are parked. */
  public UnprovenLeaves unproven() {
    return watch.unproven();
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    String node = greeting.node();
    SeenLeaf before = leaves.get(node);
    // Each run of "starling doctor" has a new name, which would stay in the register for ever.
    boolean isDoctor = !greeting.peer().visible() && node.startsWith("doctor-");
    if (greeting.hello().leaf() == null || isDoctor || connected(node) != null) {
      return;
    }
    if (leaves.isEmpty()) {
      resumeNanos = now.nanos();
    }
    SeenLeaf leaf = new SeenLeaf(now, greeting, certificates.shownBy(node));
    leaf.quietUntilNanos = before == null ? in(now, FIRST_WRITE_MILLIS) : before.quietUntilNanos;
    leaves.put(node, leaf);
    noteNews(node, leaf);
    observe(node);
    watch.handleShown(node, leaf.certificate);
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    SeenLeaf leaf = connected(node);
    if (leaf != null) {
      leaf.heardNanos = now.elapsedNanos();
      if (leaf.isRemoved) {
        leaf.isRemoved = false;
        noteNews(node, leaf);
      }
    }
  }

  @Override
  public void handleFarewell(Now now, String node) {
    handleAnswered(now, node, PeerKind.STARLING, 0);
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    SeenLeaf leaf = connected(node);
    if (leaf != null) {
      leaf.isConnected = false;
      noteNews(node, leaf);
    }
  }

  private void handleRemoved(String node) {
    SeenLeaf leaf = leaves.get(node);
    if (leaf != null) {
      leaf.isRemoved = true;
    }
  }

  private @Nullable SeenLeaf connected(String node) {
    SeenLeaf leaf = leaves.get(node);
    return leaf != null && leaf.isConnected ? leaf : null;
  }

  /** The tags or the problems of a node may have changed. */
  private void observe(String node) {
    SeenLeaf leaf = connected(node);
    if (leaf == null) {
      return;
    }
    // A leaf that is down has no labels, but its entry keeps the last ones.
    LabelRecord record = labels.snapshot().of(node);
    Map<String, String> tags =
        record != null && record.creation() == leaf.creation ? record.of(LabelKind.TAG) : leaf.tags;
    LeafProblems.Reported report = reports.all().get(node);
    List<String> problems =
        report == null
            ? List.of()
            : report.problems().stream().map(Problem::code).distinct().toList();
    if (!tags.equals(leaf.tags) || !problems.equals(leaf.problems)) {
      leaf.tags = tags;
      leaf.problems = problems;
      noteNews(node, leaf);
    }
  }

  private void noteNews(String node, SeenLeaf leaf) {
    if (!leaf.hasNews) {
      leaf.hasNews = true;
      agenda.put(node, leaf.quietUntilNanos);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return Math.min(untilVisitsNanos(now), watch.untilNextNanos(now));
  }

  private long untilVisitsNanos(Now now) {
    return Math.max(agenda.untilNextNanos(now.nanos()), resumeNanos - now.nanos());
  }

  @Override
  public void advance(Now now) {
    if (untilVisitsNanos(now) > 0) {
      watch.advance(now);
    } else {
      resumeNanos = in(now, PAUSE_MILLIS);
      if (mayWrite(now)) {
        visit(now, agenda.takeDue(now.nanos(), SLICES), false);
      } else if (leaves.size() > SwarmSize.NODES) {
        agenda.takeDue(now.nanos(), SLICES).forEach(node -> postpone(now, node));
      }
    }
  }

  /**
   * This node begins to leave, which will end all connections. It writes the entries that are due
   * first, and so those with news. All of a large fleet would delay the handover.
   */
  public void handleLeaving(Now now) {
    if (mayWrite(now)) {
      visit(now, agenda.takeDue(in(now, 2 * HOUR_MILLIS), parts.slices()), true);
    }
  }

  /**
   * An empty base writes nothing before it has the data of its swarm. After a restart, it would
   * take its own entries for those data, and its empty backup would replace a good one.
   */
  private boolean mayWrite(Now now) {
    return serves.getAsBoolean()
        && parts.peers().ownRights().contains(Right.WRITE)
        && parts.peers().twinRefusal() == null
        && parts.durability().refusal(now) == null;
  }

  private void visit(Now now, List<String> nodes, boolean isLast) {
    List<String> staged = new ArrayList<>();
    for (String node : nodes) {
      try {
        if (visit(now, node, Objects.requireNonNull(leaves.get(node)), isLast)) {
          staged.add(node);
        }
      } catch (OverlayException e) {
        String text = "the entry of " + node + " cannot be written: " + e.getMessage();
        parts.problems().occurred(now, ProblemCause.REGISTER_UNWRITTEN, "map " + map, 1, text);
        postpone(now, node);
      }
    }
    if (!staged.isEmpty()) {
      parts.writes().store(now, false, new Outcome(staged));
    }
  }

  /** Plans the next visit, or forgets the leaf. Returns whether it has staged a write. */
  private boolean visit(Now now, String node, SeenLeaf leaf, boolean isLast) {
    OverlayKey key = keyOf(node);
    Write<OverlayKey, Value.Dictionary> old = parts.store().write(key);
    RegisterEntry stored = old == null ? null : RegisterEntry.ofStored(old.value());
    // A removal that is still being stored has not been reported yet.
    boolean staysRemoved = old == null && (leaf.isRemoved || shown(node) != null);
    if (!leaf.isConnected && (!leaf.hasNews || staysRemoved)) {
      leaves.remove(node);
      return false;
    } else if (staysRemoved || (old != null && stored == null)) {
      postpone(now, node); // The watch reports a foreign value.
      return false;
    }
    long nowMillis = parts.writes().clockMillis(now);
    RegisterEntry entry = entryOf(now, leaf, stored);
    long waitMillis = stored == null || isLast ? 0 : waitMillis(nowMillis, leaf, stored, entry);
    if (waitMillis > 0) {
      agenda.put(node, in(now, waitMillis));
      return false;
    }
    Value.Dictionary value = entry.toStored();
    boolean differs = old == null || !value.equals(old.value());
    if (differs) {
      // Of the writes of separated bases, the highest timestamp wins. So it is that of the contact.
      long stamp = HybridClock.stamp(entry.contact().millis(), 0);
      if (old != null && HybridClock.millisOf(old.stamp()) <= limitMillis(nowMillis)) {
        stamp = Math.max(stamp, Math.min(old.stamp() + 1, HybridClock.MAX_STAMP));
      }
      parts.writes().stage(now, List.of(new FeedMessage.Item(key, stamp, value, 0, null)), true);
    }
    leaf.hasNews = false;
    leaf.quietUntilNanos = in(now, MINUTE_MILLIS);
    agenda.put(node, leaf.quietUntilNanos);
    return differs;
  }

  /** Returns how long the stored entry is still recent enough. */
  private long waitMillis(long nowMillis, SeenLeaf leaf, RegisterEntry stored, RegisterEntry next) {
    // While another base keeps the entry recent, a certificate that only this one sees must pass.
    if (stored.contact().millis() > limitMillis(nowMillis)
        || !Objects.equals(stored.connection().certificate(), next.connection().certificate())) {
      return 0;
    }
    long periodMillis =
        (leaf.hasNews ? MINUTE_MILLIS : HOUR_MILLIS)
            + (stored.contact().base().equals(parts.self()) ? 0 : TURN_MILLIS);
    return periodMillis - Math.max(0, nowMillis - stored.contact().millis());
  }

  /** Tries again in a minute, unless too many leaves have gone while nothing could be written. */
  private void postpone(Now now, String node) {
    if (leaves.size() > SwarmSize.NODES && connected(node) == null) {
      leaves.remove(node);
    } else {
      agenda.put(node, in(now, MINUTE_MILLIS));
    }
  }

  private RegisterEntry entryOf(Now now, SeenLeaf leaf, @Nullable RegisterEntry stored) {
    long nowMillis = parts.writes().clockMillis(now);
    return leaf.toEntry(now, nowMillis, parts.self()).over(stored, limitMillis(nowMillis));
  }

  /** Returns where the future begins. A node without a date cannot tell. */
  private static long limitMillis(long nowMillis) {
    return SwarmTime.isDate(nowMillis)
        ? nowMillis + HybridClock.DEFAULT_BOUND_MILLIS
        : Long.MAX_VALUE;
  }

  /** A leaf that has just shown another certificate needs none, though its entry may still wait. */
  private boolean demandsRenewal(Now now, String node, LeafCertificate listed) {
    SeenLeaf leaf = leaves.get(node);
    if (leaf != null && leaf.hasNews && !listed.equals(leaf.certificate)) {
      RegisterEntry stored = RegisterEntry.ofStored(shown(node));
      if (!listed.equals(entryOf(now, leaf, stored).connection().certificate())) {
        return false;
      }
    }
    return !certificates.isRevoked(node, listed);
  }

  private Value.@Nullable Dictionary shown(String node) {
    try {
      return parts.overlay().snapshot().store().get(keyOf(node));
    } catch (OverlayException e) {
      return null; // The name is too long for a key, which its visit reports.
    }
  }

  private OverlayKey keyOf(String node) {
    return new SharedKey(SharedKind.MAP, map, node).toOverlayKey();
  }

  private static long in(Now now, long millis) {
    return now.nanos() + millis * 1_000_000;
  }

  /** What the disk has made of one slice. */
  private final class Outcome implements Durability.Callback {
    private final List<String> nodes;

    Outcome(List<String> nodes) {
      this.nodes = nodes;
    }

    @Override
    public void stored(Now now) {}

    @Override
    public void refused(Now now, String why) {
      for (String node : nodes) {
        SeenLeaf leaf = leaves.get(node);
        if (leaf != null) {
          noteNews(node, leaf);
        }
      }
    }
  }
}
