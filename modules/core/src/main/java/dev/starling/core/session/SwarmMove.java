package dev.starling.core.session;

import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.Feature;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.Profile;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.outbox.EarlierMessages;
import dev.starling.core.outbox.OutboxManager;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.EarlierData;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Home;
import dev.starling.core.port.LastReady;
import dev.starling.core.port.Now;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.StateJournal;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.topology.TopologyManager;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets a data directory remember its swarm, and decides whether a leaf with another swarm name has
 * moved or was only renamed. Other nodes do not start under another name. See {@code
 * docs/internals/protocols/leaves.md}.
 *
 * <p><b>Invariant.</b> While {@link #isHolding}, the overlay has no members, and the outbox no path
 * to another node.
 */
public final class SwarmMove implements Protocol {
  private static final String SUBJECT = "data directory";

  private static final String HOLDING_TEXT =
      "this leaf sends no shared data or stored messages until a base with the right to write has"
          + " shown whether the swarm was only renamed; if it was not, the old ones are set aside";
  private static final String MERGING_TEXT =
      "its shared data and stored messages pass into this swarm; if the name is mistyped,"
          + " correct it. If the node is to move to another swarm, stop it and give it an empty"
          + " directory, but keep the old one, which has its pending messages and unsent writes";

  private final SwarmName swarm;
  private final long firstIncarnation;
  private final Sessions sessions;
  private final MembershipView members;
  private final LinkScheduler links;
  private final Durability durability;
  private final TacticalOverlay overlay;
  private final OutboxManager outbox;
  private final TopologyManager topology;
  private final Problems problems;
  private final Map<String, WaitingBase> waiting = new LinkedHashMap<>();
  private final String formerName;
  private Home home;

  /** The name of this node when it was last compared with that of the directory. */
  private String comparedName = "";

  /** Whether this process has let its data go to any node. */
  private boolean hasShared;

  private boolean holding;
  private @Nullable SettingAside settingAside;

  /** Starts with what the directory remembers, and the incarnation with which the process began. */
  public SwarmMove(
      Home home,
      SwarmName swarm,
      long firstIncarnation,
      Sessions sessions,
      MembershipView members,
      LinkScheduler links,
      Durability durability,
      TacticalOverlay overlay,
      OutboxManager outbox,
      TopologyManager topology,
      Problems problems) {
    this.home = home;
    this.formerName = home.swarm();
    this.swarm = swarm;
    this.firstIncarnation = firstIncarnation;
    this.sessions = sessions;
    this.members = members;
    this.links = links;
    this.durability = durability;
    this.overlay = overlay;
    this.outbox = outbox;
    this.topology = topology;
    this.problems = problems;
    if (home.shared()) {
      overlay.noteShared();
    }
  }

  /** Returns what an image of the journal must remember. */
  public Home home() {
    return home;
  }

  /** Returns whether shared data and stored messages must stay on this node. */
  public boolean isHolding() {
    return holding;
  }

  /** Acts once on the name that this node was given, or has adopted. */
  private void compareNames(Now now) {
    String name = swarm.get();
    if (name.equals(comparedName)) {
      return;
    }
    comparedName = name;
    String difference =
        "it was last used in the swarm \"%s\", and now in \"%s\"; ".formatted(formerName, name);
    if (formerName.isEmpty() || formerName.equals(name)) {
      // The first name of a leaf may be mistyped, so it counts only when a base accepts it.
      remember(home.named(sessions.isLeaf() ? formerName : name));
    } else if (hasShared) {
      problems.occurred(now, ProblemCause.SWARM_CHANGED, SUBJECT, 1, difference + MERGING_TEXT);
    } else {
      holding = true;
      problems.report(
          now.epochMillis(), ProblemCause.SWARM_CHANGED, SUBJECT, difference + HOLDING_TEXT);
      if (home.awaySince() == 0) {
        remember(
            new Home(
                formerName,
                home.bases(),
                firstIncarnation,
                outbox.restoredSeries(),
                home.lastReady(),
                home.shared()));
      }
    }
  }

  /** Stores how this node runs, unless the directory knows that. */
  public void remember(LastReady ready) {
    remember(home.after(ready));
  }

  private void remember(Home next) {
    if (!next.equals(home)) {
      home = next;
      durability.store(new StateJournal.HomeChanged(next));
    }
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    compareNames(now);
    if (!holding) {
      shareWith(greeting.node());
    } else if (greeting.introduces(Feature.OVERLAY) && overlay.upstream() == null) {
      waiting.put(greeting.node(), new WaitingBase(greeting, links));
    }
  }

  private void shareWith(String node) {
    hasShared = true;
    overlay.noteShared();
    String name = swarm.get();
    Home next = home.named(name.isEmpty() ? formerName : name).asShared();
    // An ordinary node may become a leaf, but must not write for each member of a large swarm.
    boolean hasRoom = sessions.isLeaf() || home.bases().size() < Home.MAX_BASES;
    remember(hasRoom && !name.isEmpty() && !sessions.isLeaf(node) ? next.with(node) : next);
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    waiting.remove(node);
  }

  /** Passes a message to the overlay, unless its sender has to wait. */
  public void handleMessage(Now now, String from, OverlayMessage message) {
    WaitingBase base = waiting.get(from);
    if (base == null) {
      overlay.handleMessage(now, from, message);
    } else if (message instanceof OverlayMessage.State state && state.full()) {
      if (holding && settingAside == null) {
        decide(now, from, base, state);
      }
      if (!holding) {
        waiting.remove(from);
        shareWith(from);
        base.admit(now, overlay, state);
      }
    } else {
      base.postpone(message);
    }
  }

  private void decide(Now now, String from, WaitingBase base, OverlayMessage.State state) {
    EarlierData data = overlay.before(home.awaySince());
    EarlierMessages messages = outbox.messagesOf(home.series());
    boolean hasNoData = state.vector().isEmpty();
    if (data.sharesWriterWith(
        state.vector(), node -> home.bases().contains(from) || isOrdinary(node))) {
      release();
    } else if (base.isAnswer(state) && base.mayWrite()) {
      if ((hasNoData || data.isEmpty()) && home.bases().contains(from)) {
        release();
      } else if (!hasNoData || !base.askLater(now)) {
        settingAside = new SettingAside(data, messages, durability, () -> changeHome(from));
      }
    }
  }

  /** Decides for a restricted leaf, whose base has said whether it has a part of its history. */
  public void decide(String base, boolean related) {
    if (related) {
      release();
      shareWith(base);
    } else {
      settingAside =
          new SettingAside(
              overlay.before(home.awaySince()),
              outbox.messagesOf(home.series()),
              durability,
              () -> changeHome(base));
    }
  }

  /** Leaves move between swarms. An absent node may be one, unless it was a base of this leaf. */
  private boolean isOrdinary(String node) {
    return !sessions.isLeaf(node) && (home.bases().contains(node) || members.isMember(node));
  }

  private Home changeHome(String base) {
    home = Home.of(swarm.get()).with(base).after(home.lastReady());
    return home;
  }

  /** The states that the bases have sent so far show an old time, so each is asked again. */
  private void release() {
    holding = false;
    problems.solved(ProblemCause.SWARM_CHANGED, SUBJECT);
    waiting.values().forEach(WaitingBase::requestState);
  }

  @Override
  public void settle(Now now) {
    compareNames(now);
    if (holding) {
      waiting.forEach((node, base) -> {
        if (topology.participation(now).stageOf(node) == Profile.Stage.SERVING) {
          base.handleServing();
        }
      });
    }
  }

  @Override
  public void advance(Now now) {
    if (!holding) {
      return;
    }
    SettingAside running = settingAside;
    if (running == null) {
      waiting.values().forEach(base -> base.advance(now));
      return;
    }
    running.advance(now);
    if (running.isDone()) {
      release();
      String text =
          ("this leaf has moved from the swarm \"%s\" to \"%s\", and has set aside %s;"
                  + " \"starling recover\" shows them")
              .formatted(formerName, swarm.get(), running.summary());
      problems.occurred(now, ProblemCause.SWARM_MOVED, SUBJECT, 1, text);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (!holding) {
      return Long.MAX_VALUE;
    }
    return settingAside != null
        ? settingAside.untilNextNanos(now)
        : waiting.values().stream()
            .mapToLong(base -> base.untilNextNanos(now))
            .min()
            .orElse(Long.MAX_VALUE);
  }
}
