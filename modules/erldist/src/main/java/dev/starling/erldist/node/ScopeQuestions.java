package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The nodes that were asked for their process groups and have not answered. Thread-safe. */
final class ScopeQuestions {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Map<Atom, Question> open = new ConcurrentHashMap<>();

  private record Question(CountDownLatch answer, long deadlineNanos) {}

  void asked(Atom node) {
    open.putIfAbsent(node, new Question(new CountDownLatch(1), System.nanoTime() + PATIENCE_NANOS));
  }

  void answered(Atom node) {
    Question question = open.remove(node);
    if (question != null) {
      question.answer.countDown();
    }
  }

  /** Waits for the answer of a node, or until it is overdue. Returns if interrupted. */
  void await(Atom node) {
    Question question = open.get(node);
    try {
      if (question != null) {
        var unused =
            question.answer.await(question.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void awaitAll() {
    open.keySet().forEach(this::await);
  }
}
