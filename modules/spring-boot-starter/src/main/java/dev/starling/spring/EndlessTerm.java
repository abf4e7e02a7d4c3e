package dev.starling.spring;

import dev.starling.core.api.Token;
import dev.starling.swarm.CommanderTerm;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/** A term without a node, which lasts until it is closed. Its token is lower than any real one. */
final class EndlessTerm implements CommanderTerm, AutoCloseable {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  private final @Nullable EndlessTerm whole;
  private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
  private volatile boolean ended;

  EndlessTerm() {
    this(null);
  }

  private EndlessTerm(@Nullable EndlessTerm whole) {
    this.whole = whole;
  }

  /** Returns a term that ends with this one at the latest. */
  EndlessTerm part() {
    EndlessTerm part = new EndlessTerm(this);
    resources.push(part);
    return part;
  }

  @Override
  public Token token() {
    return new Token(0, 0, "nonode@nohost");
  }

  @Override
  public boolean isCurrent() {
    return !ended && (whole == null || whole.isCurrent());
  }

  @Override
  public Duration remaining() {
    return isCurrent() ? Duration.ofDays(1) : Duration.ZERO;
  }

  @Override
  public <T extends AutoCloseable> T closeAtEnd(T resource) {
    resources.push(resource);
    if (!isCurrent()) {
      close();
      throw new IllegalStateException("the term has ended");
    }
    return resource;
  }

  /** Ends the term without closing its resources yet. */
  void end() {
    ended = true;
  }

  @Override
  public synchronized void close() {
    end();
    for (AutoCloseable resource = resources.poll(); resource != null; resource = resources.poll()) {
      try {
        resource.close();
      } catch (Exception e) {
        LOG.log(Level.WARNING, "cannot close a resource at the end of a term", e);
      }
    }
    if (whole != null) {
      whole.resources.remove(this);
    }
  }
}
