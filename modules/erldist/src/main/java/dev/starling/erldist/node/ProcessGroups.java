package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Process groups that span all nodes, compatible with a scope of Erlang's module {@code pg}. Each
 * node tells the others which of its own processes are in which group. A process may join a group
 * several times, and is then listed as often. This class is thread-safe.
 */
public final class ProcessGroups {
  /** Maximum number of memberships of one process, and of all processes of another node. */
  static final int MAX_MEMBERSHIPS = 100_000;

  private static final long REDISCOVER_SECONDS = 2;

  private static final Atom DISCOVER = Atom.of("discover");
  private static final Atom SYNC = Atom.of("sync");
  private static final Atom JOIN = Atom.of("join");
  private static final Atom LEAVE = Atom.of("leave");

  private final NodeCore core;
  private final String scope;
  private final LocalProcess server;
  private final ScopeQuestions questions = new ScopeQuestions();

  /** The members of each group. Lists are immutable. */
  private final ConcurrentNavigableMap<Term, List<Pid>> members =
      new ConcurrentSkipListMap<>(Terms.KEY_ORDER);

  /** What each local process and each node with this scope has joined. Event loop only. */
  private final Map<Pid, Source> sources = new HashMap<>();

  private final Map<Reference, Source> byMonitor = new HashMap<>();

  private record Membership(Term group, Pid pid) {}

  /**
   * Memberships that end together: those of a local process, or all that another node reports.
   *
   * @param pid the process, or the scope of the other node
   */
  private record Source(Pid pid, Reference monitor, List<Membership> memberships) {}

  ProcessGroups(NodeCore core, String scope) {
    this.core = core;
    this.scope = scope;
    this.server = core.spawn(new Server()).permanent();
    server.register(scope);
    // The question to this node itself stays open until all others have been asked.
    questions.asked(core.context().name());
    core.context().run(this::start);
  }

  private void start() {
    core.peers().others().forEach(this::connected);
    questions.answered(core.context().name());
    var unused =
        core.context()
            .loop()
            .scheduleWithFixedDelay(
                this::rediscover, REDISCOVER_SECONDS, REDISCOVER_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Waits until each connected node has reported its members, or has turned out not to run this
   * scope. That takes one round trip after the scope has started or a node has connected, and no
   * time otherwise. A silent node is waited for once, for 5 s. Does not wait on the event loop.
   */
  public void awaitMembers() {
    if (!core.context().loop().inEventLoop()) {
      questions.await(core.context().name());
      questions.awaitAll();
    }
  }

  /**
   * Adds a process of this node to a group. {@link #members} includes it from now on, and that of
   * other nodes soon.
   */
  public void join(Term group, LocalProcess process) {
    List<Pid> joining = List.of(process.pid());
    list(group, joining);
    core.context()
        .run(() -> {
          if (record(source(process.pid()), group, joining)) {
            broadcast(TupleTerm.of(JOIN, server.pid(), group, process.pid()));
          } else {
            unlist(group, joining);
          }
        });
  }

  /**
   * Removes a process of this node from a group, once if it has joined several times. {@link
   * #members} shows that from now on, and that of other nodes soon.
   */
  public void leave(Term group, LocalProcess process) {
    unlist(group, List.of(process.pid()));
    core.context()
        .run(() -> {
          if (source(process.pid()).memberships.remove(new Membership(group, process.pid()))) {
            broadcastLeave(process.pid(), List.of(group));
          }
        });
  }

  /** Returns the members of a group on all nodes. */
  public List<Pid> members(Term group) {
    return members.getOrDefault(group, List.of());
  }

  /** Sends a message to each member of a group. Returns the number of members. */
  public int send(Term group, Term message) {
    List<Pid> receivers = members(group);
    receivers.forEach(pid -> server.send(pid, message));
    return receivers.size();
  }

  /** Asks a node for its groups. If it lacks this scope, the monitor answers instead. */
  void connected(PeerNode peer) {
    PeerInfo info = peer.info();
    if (mayBeAsked(info) && !core.screens(peer)) {
      questions.asked(Atom.of(info.node()));
      peer.regSend(server.pid(), Atom.of(scope), discover());
      server.monitor(scope, info.node());
    }
  }

  /** A hidden node that connects may be a tool, which takes the next message for its answer. */
  private static boolean mayBeAsked(PeerInfo peer) {
    return peer.dialed() || (peer.flags() & DistFlags.PUBLISHED) != 0;
  }

  /** A scope that starts later announces itself only on visible connections. */
  private void rediscover() {
    Set<String> known =
        sources.keySet().stream().map(pid -> pid.node().name()).collect(Collectors.toSet());
    for (PeerNode peer : core.peers().others()) {
      PeerInfo info = peer.info();
      if (!info.visible()
          && mayBeAsked(info)
          && !known.contains(info.node())
          && !core.screens(peer)) {
        peer.regSend(server.pid(), Atom.of(scope), discover());
      }
    }
  }

  private Term discover() {
    return TupleTerm.of(DISCOVER, server.pid());
  }

  /** Returns whether a message asks for the groups of a scope, which need not exist. */
  static boolean isDiscovery(Term message) {
    return message instanceof TupleTerm tuple && tuple.arity() > 1 && tuple.get(0).equals(DISCOVER);
  }

  private Source source(Pid pid) {
    return sources.computeIfAbsent(
        pid,
        key -> {
          Source source = new Source(pid, server.monitor(pid), new ArrayList<>());
          byMonitor.put(source.monitor, source);
          return source;
        });
  }

  /** Adds members that another node reports. */
  private void add(Source source, Term group, List<Pid> pids) {
    if (record(source, group, pids)) {
      list(group, pids);
    }
  }

  private boolean record(Source source, Term group, List<Pid> pids) {
    if (source.memberships.size() + pids.size() > MAX_MEMBERSHIPS) {
      core.context()
          .anomalies()
          .report(
              Anomaly.LIMIT_REACHED,
              () -> "more than " + MAX_MEMBERSHIPS + " group members of " + source.pid.node());
      return false;
    }
    pids.forEach(pid -> source.memberships.add(new Membership(group, pid)));
    return true;
  }

  private void list(Term group, List<Pid> pids) {
    members.merge(
        group,
        List.copyOf(pids),
        (old, more) -> Stream.concat(old.stream(), more.stream()).toList());
  }

  /** Removes members, each as often as it is in {@code pids}. */
  private void unlist(Term group, List<Pid> pids) {
    Map<Term, Integer> removals = new TreeMap<>(Terms.KEY_ORDER);
    pids.forEach(pid -> removals.merge(pid, 1, Integer::sum));
    members.computeIfPresent(
        group,
        (key, listed) -> {
          List<Pid> rest = new ArrayList<>(listed.size());
          for (Pid pid : listed) {
            if (removals.merge(pid, -1, Integer::sum) < 0) {
              rest.add(pid);
            }
          }
          return rest.isEmpty() ? null : List.copyOf(rest);
        });
  }

  private void remove(Source source, Membership membership) {
    if (source.memberships.remove(membership)) {
      unlist(membership.group, List.of(membership.pid));
    }
  }

  /** Removes all memberships of a source, and returns their groups. */
  private Set<Term> removeAll(Source source) {
    Map<Term, List<Pid>> groups = byGroup(source.memberships.stream());
    source.memberships.clear();
    groups.forEach(this::unlist);
    return groups.keySet();
  }

  private static Map<Term, List<Pid>> byGroup(Stream<Membership> memberships) {
    Map<Term, List<Pid>> groups = new TreeMap<>(Terms.KEY_ORDER);
    memberships.forEach(
        each -> groups.computeIfAbsent(each.group, group -> new ArrayList<>()).add(each.pid));
    return groups;
  }

  private void broadcast(Term message) {
    for (Source source : sources.values()) {
      if (!isLocal(source.pid)) {
        server.send(source.pid, message);
      }
    }
  }

  private void broadcastLeave(Pid pid, Collection<Term> groups) {
    broadcast(TupleTerm.of(LEAVE, server.pid(), pid, new ListTerm(List.copyOf(groups))));
  }

  private boolean isLocal(Pid pid) {
    return pid.node().equals(core.context().name());
  }

  /** Returns the report of all groups with the members on this node. */
  private Term sync() {
    List<Term> groups = new ArrayList<>();
    byGroup(
            sources.values().stream()
                .filter(source -> isLocal(source.pid))
                .flatMap(source -> source.memberships.stream()))
        .forEach((group, pids) -> groups.add(TupleTerm.of(group, new ListTerm(List.copyOf(pids)))));
    return TupleTerm.of(Atoms.GEN_CAST, TupleTerm.of(SYNC, server.pid(), new ListTerm(groups)));
  }

  /** The process with the name of the scope, which exchanges memberships with other nodes. */
  private final class Server implements GenServer {
    @Override
    public void handleCall(LocalProcess self, From from, Term request) {
      // Only the module pg itself calls this server, on its own node.
    }

    @Override
    public void handleCast(LocalProcess self, Term request) {
      if (request instanceof TupleTerm tuple
          && tuple.arity() == 3
          && tuple.get(0).equals(SYNC)
          && tuple.get(1) instanceof Pid peer
          && tuple.get(2) instanceof ListTerm groups) {
        if (!sources.containsKey(peer)) {
          self.send(peer, sync()); // It has not been told of joins so far.
        }
        Source source = source(peer);
        var unused = removeAll(source);
        for (Term group : groups.elements()) {
          if (group instanceof TupleTerm pair && pair.arity() == 2) {
            add(source, pair.get(0), pids(pair.get(1)));
          }
        }
        questions.answered(peer.node());
      }
    }

    @Override
    public void handleInfo(LocalProcess self, Term message) {
      if (!(message instanceof TupleTerm tuple
          && tuple.arity() >= 2
          && tuple.get(1) instanceof Pid peer)) {
        return;
      }
      if (tuple.get(0).equals(DISCOVER)) {
        discovered(self, peer);
      } else if (tuple.get(0).equals(JOIN) && tuple.arity() == 4) {
        add(source(peer), tuple.get(2), pids(tuple.get(3)));
      } else if (tuple.get(0).equals(LEAVE)
          && tuple.arity() == 4
          && tuple.get(3) instanceof ListTerm groups) {
        for (Term group : groups.elements()) {
          pids(tuple.get(2)).forEach(pid -> remove(source(peer), new Membership(group, pid)));
        }
      }
    }

    private void discovered(LocalProcess self, Pid peer) {
      boolean isNew = !sources.containsKey(peer);
      source(peer);
      self.send(peer, sync());
      if (isNew) {
        self.send(peer, discover());
      }
    }

    @Override
    public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
      Source source = byMonitor.remove(monitor);
      if (source == null) {
        if (object instanceof TupleTerm name && name.get(1) instanceof Atom node) {
          questions.answered(node);
        }
        return;
      }
      sources.remove(source.pid);
      Set<Term> groups = removeAll(source);
      if (isLocal(source.pid) && !groups.isEmpty()) {
        broadcastLeave(source.pid, groups);
      }
    }

    /** Reads a pid or a list of pids. */
    private static List<Pid> pids(Term term) {
      if (term instanceof Pid pid) {
        return List.of(pid);
      }
      return term instanceof ListTerm list
          ? list.elements().stream().filter(Pid.class::isInstance).map(Pid.class::cast).toList()
          : List.of();
    }
  }
}
