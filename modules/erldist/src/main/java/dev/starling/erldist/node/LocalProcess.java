package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import java.util.HashMap;
import java.util.Map;

/**
 * A process of this node: a pid, and the {@link ProcessHandler} that handles its messages. It has
 * no thread and no queue.
 *
 * <p>This class is thread-safe. Signals from this process to another one arrive in the order of the
 * calls: messages, links, monitors, exits, and the end of this process. This also holds for calls
 * on different threads of which one happens before the other. On the event loop, links and monitors
 * between processes of this node take effect immediately; on other threads, before anything that
 * the thread does with this node afterwards.
 */
public final class LocalProcess {
  private final NodeCore core;
  private final Pid pid;
  private final ProcessHandler handler;
  private volatile boolean alive = true;
  private volatile boolean exiting;
  private volatile boolean named;
  private volatile boolean permanent;

  // Event loop only.
  private final Map<Reference, PeerMonitor> watches = new HashMap<>();
  private final Map<Reference, HeldMonitor> monitors = new HashMap<>();
  private final Map<Pid, ProcessLink> links = new HashMap<>();

  LocalProcess(NodeCore core, Pid pid, ProcessHandler handler) {
    this.core = core;
    this.pid = pid;
    this.handler = handler;
  }

  public Pid pid() {
    return pid;
  }

  public boolean isAlive() {
    return alive;
  }

  /**
   * Same as {@link ErlNode#send(Pid, Term)}, with this process as the sender. Its messages are
   * delayed only by its own large messages, not by those of others.
   *
   * @return whether the message was passed to a connection
   */
  public boolean send(Pid to, Term message) {
    return core.send(pid, to, message);
  }

  /** Same as {@link #send(Pid, Term)}, to the process that created {@code alias}. */
  public boolean send(Reference alias, Term message) {
    return core.send(pid, alias, message);
  }

  /** Same as {@link ErlNode#send(String, String, Term)}, with this process as the sender. */
  public boolean send(String name, String node, Term message) {
    return core.send(pid, name, node, message);
  }

  /**
   * Registers a name, so that the process can be addressed as {@code {Name, Node}}. A process can
   * have several names. They are released when it ends.
   *
   * @throws IllegalArgumentException if another process has the name
   * @throws LimitExceededException at {@link NodeLimits#maxRegistrations()}
   * @throws IllegalStateException if the process has ended
   */
  public void register(String name) {
    named = true;
    core.processes().register(Atom.of(name), this);
    if (!alive) {
      core.processes().removeNames(this);
      throw new IllegalStateException("the process has ended");
    }
  }

  /**
   * Restarts the process immediately whenever it ends before its node closes, because its handler
   * threw an exception or because another process ended it, even with {@code kill}. Processes that
   * monitor it or are linked to it are notified of the end. The pid and the names stay the same.
   * The same handler object is reused, so it must remain usable after an exception.
   */
  public LocalProcess permanent() {
    permanent = true;
    return this;
  }

  /** Releases a name. Returns whether the process had it. */
  public boolean unregister(String name) {
    return core.processes().unregister(Atom.of(name), this);
  }

  /**
   * Monitors a local or remote process. {@link ProcessHandler#down} is called once when the process
   * ends, with {@code noproc} if it does not exist, or with {@code noconnection} if its node is not
   * or no longer connected.
   */
  public Reference monitor(Pid target) {
    Reference reference = core.context().identifiers().newReference();
    String node = target.node().name();
    core.monitors().remember(reference, node);
    core.signal(pid, node, () -> core.monitors().start(this, reference, target));
    return reference;
  }

  /** Same as {@link #monitor(Pid)}, for the process with a registered name on {@code node}. */
  public Reference monitor(String name, String node) {
    Reference reference = core.context().identifiers().newReference();
    Atom target = Atom.of(name);
    Atom host = Atom.of(node);
    core.monitors().remember(reference, node);
    core.signal(pid, node, () -> core.monitors().start(this, reference, target, host));
    return reference;
  }

  /** Ends a monitor. If called on the event loop, {@code down} is not called for it afterwards. */
  public void demonitor(Reference monitor) {
    core.signal(pid, core.monitors().nodeOf(monitor), () -> core.monitors().stop(this, monitor));
  }

  /**
   * Links this process to another one. When either ends, the other is notified, see {@link
   * ProcessHandler#exitSignal}.
   */
  public void link(Pid other) {
    core.signal(pid, other.node().name(), () -> core.links().start(this, other));
  }

  /**
   * Ends a link. If called on the event loop, {@code exitSignal} is not called for it afterwards.
   */
  public void unlink(Pid other) {
    core.signal(pid, other.node().name(), () -> core.links().stop(this, other));
  }

  /**
   * Ends this process. Monitoring and linked processes receive {@code reason}. Another process can
   * take its names as soon as this method returns.
   */
  public void exit(Term reason) {
    exiting = !permanent;
    core.endAfterSignals(this, reason);
  }

  @Override
  public String toString() {
    return "LocalProcess[" + pid.id() + "." + pid.serial() + (alive ? "]" : ", ended]");
  }

  ProcessHandler handler() {
    return handler;
  }

  boolean isPermanent() {
    return permanent;
  }

  /** Returns whether the process will end once its earlier signals have been sent. */
  boolean isExiting() {
    return exiting;
  }

  boolean isNamed() {
    return named;
  }

  void markEnded() {
    alive = false;
  }

  /** Monitors that other processes have on this one. */
  Map<Reference, PeerMonitor> watches() {
    return watches;
  }

  /** Monitors that this process has on others. */
  Map<Reference, HeldMonitor> monitors() {
    return monitors;
  }

  Map<Pid, ProcessLink> links() {
    return links;
  }
}
