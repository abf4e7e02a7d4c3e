package dev.starling.core.atomic.leader;

import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Reply;
import dev.starling.core.message.AtomicMessage.Result;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.overlay.Copies;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** Collects the answers of one input, and remembers those to writes. */
public final class Replies {
  private final long term;
  private final Copies copies;
  private final BiConsumer<String, AtomicMessage> send;
  private final Set<Caller> due = new LinkedHashSet<>();

  Replies(long term, Copies copies, BiConsumer<String, AtomicMessage> send) {
    this.term = term;
    this.copies = copies;
    this.send = send;
  }

  public void add(Caller to, Reply reply) {
    to.replies.add(reply);
    due.add(to);
  }

  /** Gives a write its final answer. */
  public void end(Caller to, Reply reply) {
    if (reply.id() >= to.oldest) {
      to.results.put(reply.id(), reply);
      add(to, reply);
    }
  }

  /**
   * The same after a majority has its batch.
   *
   * @param secured that batch, with what it has read
   * @param applied deltas that this node has applied for it
   */
  public void confirm(
      Now now, Caller to, Reply reply, VersionVector secured, VersionVector applied) {
    boolean isFirst = to.replies.isEmpty();
    end(to, reply);
    if (isFirst || !to.written.covers(secured) || !to.written.covers(applied)) {
      VersionVector written = secured.join(applied);
      to.written = isFirst ? written : to.written.join(written);
      // A leaf would get the result only in its next turn.
      if (!copies.isSource(to.node)
          || !copies.isConfirmedBy(to.node, secured.newerThan(copies.ownChanges()))) {
        copies.askToKeep(now, to.node, written, false);
      } else {
        copies.sendAtOnce(now, to.node);
      }
    }
  }

  /** The batch of a write has failed, so its caller must send it again. */
  public void askAgain(Caller to, Step write, boolean mayCount) {
    if (mayCount) {
      end(to, Reply.to(write, Result.AGAIN));
    } else {
      to.results.remove(write.id());
      add(to, Reply.to(write, Result.AGAIN));
    }
  }

  /** Returns whether a write needs no decision, and repeats its answer if it has one. */
  boolean isRepeated(Caller caller, Step write) {
    if (caller.isInDoubt(write)) {
      return false;
    }
    Reply known = caller.results.get(write.id());
    if (known != null) {
      add(caller, known);
    }
    return write.id() < caller.oldest || caller.results.containsKey(write.id());
  }

  /** Answers a step without applying it. */
  public void turnAway(Caller caller, Step step, Reply why) {
    if (step.ask() == AtomicMessage.Ask.WAIT) {
      add(caller, why);
    } else if (step.ask().isWrite() && !isRepeated(caller, step)) {
      end(caller, caller.mayHaveTwin(step) ? Reply.to(step, Result.UNKNOWN) : why);
    }
  }

  void send() {
    for (Caller to : due) {
      AtomicMessage.inParts(
          to.replies, reply -> AtomicMessage.bytesOf(reply.value()), part -> send(to, part));
      to.replies.clear();
    }
    due.clear();
  }

  private void send(Caller to, List<Reply> replies) {
    boolean confirms = false;
    for (Reply reply : replies) {
      confirms |= reply.result() == Result.DONE;
    }
    VersionVector written = confirms ? to.written : VersionVector.EMPTY;
    send.accept(to.node, new AtomicMessage.Replies(term, to.session, replies, written));
  }
}
