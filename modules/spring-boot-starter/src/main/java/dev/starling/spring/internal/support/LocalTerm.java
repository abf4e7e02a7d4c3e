package dev.starling.spring.internal.support;

import dev.starling.core.api.Token;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.guard.LeaseScope;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A term that the starter itself ends. */
public final class LocalTerm implements CommanderTerm, AutoCloseable, LeaseScope.Derived {
  /** The token without a node, which is lower than any real one. */
  public static final Token LOWEST = new Token(0, 0, "nonode@nohost");

  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  private final Token token;
  private final Supplier<Duration> limit;
  private final @Nullable Lease lease;
  private final @Nullable LocalTerm whole;
  private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
  private volatile boolean ended;

  /** Creates a term that lasts until it is closed. */
  public LocalTerm(Token token) {
    this(token, () -> Duration.ofDays(1), null, null);
  }

  /** Creates a term under a lease that also ends once {@code limit} returns zero. */
  public LocalTerm(Token token, Supplier<Duration> limit, Lease lease) {
    this(token, limit, lease, null);
  }

  private LocalTerm(
      Token token, Supplier<Duration> limit, @Nullable Lease lease, @Nullable LocalTerm whole) {
    this.token = token;
    this.limit = limit;
    this.lease = lease;
    this.whole = whole;
  }

  /** Returns a term that ends with this one at the latest. */
  public LocalTerm part() {
    LocalTerm part = new LocalTerm(token, this::remaining, lease, this);
    resources.push(part);
    return part;
  }

  @Override
  public @Nullable Object origin() {
    return lease;
  }

  @Override
  public Token token() {
    return token;
  }

  @Override
  public boolean isCurrent() {
    return !remaining().isZero();
  }

  @Override
  public Duration remaining() {
    Duration left = ended ? Duration.ZERO : limit.get();
    if (left.isZero()) {
      end();
    }
    return left;
  }

  @Override
  public <T extends AutoCloseable> T closeAtEnd(T resource) {
    resources.push(resource);
    if (!isCurrent()) {
      // Only this one: closing the others may be waiting for the current thread.
      if (resources.remove(resource)) {
        close(resource);
      }
      throw new IllegalStateException("the term has ended");
    }
    return resource;
  }

  /** Ends the term without closing its resources yet. */
  public void end() {
    ended = true;
  }

  @Override
  public synchronized void close() {
    end();
    for (AutoCloseable resource = resources.poll(); resource != null; resource = resources.poll()) {
      close(resource);
    }
    if (whole != null) {
      whole.resources.remove(this);
    }
  }

  private static void close(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception e) {
      LOG.log(Level.WARNING, "cannot close a resource at the end of a term", e);
    }
  }
}
