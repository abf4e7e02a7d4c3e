package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A connected node: sends control messages to it, and holds the monitors and links that end with
 * its connection. Must be used on the event loop, except for {@link #gate()}, {@link #info()}, and
 * the methods that create control messages.
 *
 * <p>Each method named after an operation sends that operation in the newest form that the peer
 * supports, and returns whether the connection was still open.
 */
final class PeerNode {
  private final PeerInfo info;
  private final Connection connection;
  private final SendGate gate;
  private final boolean exitWithPayload;
  private final boolean sendWithSender;
  private final boolean alias;
  private final boolean spawn;

  /** Monitors that processes of the peer have on local ones. */
  private final Map<Reference, PeerMonitor> watches = new HashMap<>();

  /** Monitors that local processes have on processes of the peer. */
  private final Map<Reference, HeldMonitor> monitors = new HashMap<>();

  private final Set<ProcessLink> links = new LinkedHashSet<>();

  /**
   * The last control message to a pid. Successive messages often have the same sender and receiver,
   * and the connection encodes the same object only once. Threads access this field without
   * synchronization, which is safe because terms are immutable.
   */
  private TupleTerm lastSend = TupleTerm.EMPTY;

  /** The last control message to a registered name. */
  private TupleTerm lastRegSend = TupleTerm.EMPTY;

  PeerNode(PeerInfo info, Connection connection, NodeContext context) {
    this.info = info;
    this.connection = connection;
    this.gate =
        new SendGate(
            connection,
            context.loop(),
            context.anomalies(),
            (int) Math.min(SendGate.DEFAULT_LARGE_BYTES, context.limits().maxWaitingBytes()));
    this.exitWithPayload = has(info, DistFlags.EXIT_PAYLOAD);
    this.sendWithSender = has(info, DistFlags.SEND_SENDER);
    this.alias = has(info, DistFlags.ALIAS);
    this.spawn = has(info, DistFlags.SPAWN);
  }

  private static boolean has(PeerInfo info, long flag) {
    return (info.flags() & flag) != 0;
  }

  PeerInfo info() {
    return info;
  }

  Connection connection() {
    return connection;
  }

  SendGate gate() {
    return gate;
  }

  Map<Reference, PeerMonitor> watches() {
    return watches;
  }

  Map<Reference, HeldMonitor> monitors() {
    return monitors;
  }

  Set<ProcessLink> links() {
    return links;
  }

  boolean hasAlias() {
    return alias;
  }

  boolean hasSpawn() {
    return spawn;
  }

  boolean send(Pid from, Pid to, Term message) {
    return transmit(from, sendControl(from, to), message);
  }

  boolean regSend(Pid from, Atom name, Term message) {
    return transmit(from, regSendControl(from, name), message);
  }

  /** Sends a signal after the earlier ones of its sender, which may wait at the gate. */
  boolean transmit(Pid from, TupleTerm control, @Nullable Term payload) {
    if (gate.isHeldUp(from)) {
      gate.queueOnLoop(from, () -> sendNow(control, payload));
      return true;
    }
    return sendNow(control, payload);
  }

  private boolean sendNow(TupleTerm control, @Nullable Term payload) {
    return payload == null ? connection.send(control) : connection.send(control, payload);
  }

  /** Thread-safe, like the two methods below. */
  TupleTerm sendControl(Pid from, Pid to) {
    if (!sendWithSender) {
      return control(Operation.SEND, Atom.EMPTY, to);
    }
    TupleTerm last = lastSend;
    if (last.arity() == 0 || !last.get(1).equals(from) || !last.get(2).equals(to)) {
      last = control(Operation.SEND_SENDER, from, to);
      lastSend = last;
    }
    return last;
  }

  TupleTerm regSendControl(Pid from, Atom name) {
    TupleTerm last = lastRegSend;
    if (last.arity() == 0 || !last.get(1).equals(from) || !last.get(3).equals(name)) {
      last = control(Operation.REG_SEND, from, Atom.EMPTY, name);
      lastRegSend = last;
    }
    return last;
  }

  TupleTerm aliasSendControl(Pid from, Reference to) {
    return control(Operation.ALIAS_SEND, from, to);
  }

  boolean link(Pid from, Pid to) {
    return transmit(from, control(Operation.LINK, from, to), null);
  }

  boolean unlinkId(long id, Pid from, Pid to) {
    return transmit(from, control(Operation.UNLINK_ID, IntegerTerm.of(id), from, to), null);
  }

  boolean unlinkIdAck(Term id, Pid from, Pid to) {
    return transmit(from, control(Operation.UNLINK_ID_ACK, id, from, to), null);
  }

  /** Reports to {@code to} that its link with {@code from} is broken. */
  boolean exit(Pid from, Pid to, Term reason) {
    return withReason(Operation.PAYLOAD_EXIT, Operation.EXIT, from, to, reason);
  }

  /** Requests a monitor. {@code target} is a pid or the atom of a registered name. */
  boolean monitor(Pid from, Term target, Reference reference) {
    return transmit(from, control(Operation.MONITOR_P, from, target, reference), null);
  }

  boolean demonitor(Pid from, Term target, Reference reference) {
    return transmit(from, control(Operation.DEMONITOR_P, from, target, reference), null);
  }

  /**
   * Reports the end of a process to one that monitors it.
   *
   * @param from the process that has ended; null if there was none
   * @param target the pid or name that was monitored
   */
  boolean monitorExit(@Nullable Pid from, Term target, Pid to, Reference reference, Term reason) {
    return sendable(
        from,
        reason,
        r ->
            exitWithPayload
                ? connection.send(
                    control(Operation.PAYLOAD_MONITOR_P_EXIT, target, to, reference), r)
                : connection.send(control(Operation.MONITOR_P_EXIT, target, to, reference, r)));
  }

  boolean spawnRequest(
      Reference request, Pid from, Pid groupLeader, Term entry, Term options, Term arguments) {
    return transmit(
        from,
        control(Operation.SPAWN_REQUEST, request, from, groupLeader, entry, options),
        arguments);
  }

  /**
   * Replies to a spawn request. {@code result} is the pid of the new process, or an atom that gives
   * the reason for the failure.
   */
  boolean spawnReply(Reference request, Pid to, int flags, Term result) {
    return connection.send(
        control(Operation.SPAWN_REPLY, request, to, IntegerTerm.of(flags), result));
  }

  private boolean withReason(int operation, int oldOperation, Pid from, Pid to, Term reason) {
    return sendable(
        from,
        reason,
        r ->
            exitWithPayload
                ? connection.send(control(operation, from, to), r)
                : connection.send(control(oldOperation, from, to, r)));
  }

  /**
   * Sends a signal with {@code reason}. If the reason is too large or nested too deeply, sends that
   * error as the reason instead, because the receiver waits for the signal.
   */
  private boolean sendable(@Nullable Pid from, Term reason, Predicate<Term> send) {
    if (from != null && gate.isHeldUp(from)) {
      gate.queueOnLoop(from, () -> sendable(null, reason, send));
      return true;
    }
    try {
      return send.test(reason);
    } catch (IllegalArgumentException e) {
      return send.test(JavaErrors.reason(e));
    }
  }

  private static TupleTerm control(int operation, Term... elements) {
    Term[] control = new Term[elements.length + 1];
    control[0] = Operation.term(operation);
    System.arraycopy(elements, 0, control, 1, elements.length);
    return TupleTerm.wrap(control);
  }
}
