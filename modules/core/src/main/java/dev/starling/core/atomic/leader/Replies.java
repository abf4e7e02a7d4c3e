package dev.starling.core.atomic.leader;

import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Reply;
import dev.starling.core.message.AtomicMessage.Result;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.crdt.VersionVector;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** Collects the answers of one input, and remembers those to writes. */
final class Replies {
  private final long term;
  private final BiConsumer<String, AtomicMessage> send;
  private final Set<Caller> due = new LinkedHashSet<>();

  Replies(long term, BiConsumer<String, AtomicMessage> send) {
    this.term = term;
    this.send = send;
  }

  void add(Caller to, Reply reply) {
    to.replies.add(reply);
    due.add(to);
  }

  /** Gives a write its final answer. */
  void end(Caller to, Reply reply) {
    if (reply.id() >= to.oldest) {
      to.results.put(reply.id(), reply);
      add(to, reply);
    }
  }

  /** Returns whether a write needs no decision, and repeats its answer if it has one. */
  boolean isRepeated(Caller caller, Step write) {
    Reply known = caller.results.get(write.id());
    if (known != null) {
      add(caller, known);
    }
    return write.id() < caller.oldest || caller.results.containsKey(write.id());
  }

  /** Answers a step without applying it. */
  void turnAway(Caller caller, Step step, Reply why) {
    if (step.ask() == AtomicMessage.Ask.WAIT) {
      add(caller, why);
    } else if (step.ask().isWrite() && !isRepeated(caller, step)) {
      end(caller, step.mayHaveTwin() ? Reply.to(step, Result.UNKNOWN) : why);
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
