package dev.starling.spring;

import dev.starling.core.api.Token;
import dev.starling.spring.internal.jobs.ThreadTerm;
import dev.starling.spring.internal.support.LocalTerm;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.internal.guard.LeaseScope;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A term for a test that calls a {@link CommanderOnly} or {@link ShardOwner} method itself, without
 * the starter. While it is open, {@link CommanderGate#term} returns it on the thread that began it.
 *
 * <pre>{@code
 * try (TestTerm term = TestTerm.begin()) {
 *   new Jobs(store).writeReport();
 *   assertEquals(term.token(), store.lastToken());
 * }
 * }</pre>
 */
public final class TestTerm implements CommanderTerm, AutoCloseable, LeaseScope.Derived {
  private final LocalTerm term;
  private final Thread thread = Thread.currentThread();
  private @Nullable CommanderTerm outer;

  private TestTerm(Token token) {
    term = new LocalTerm(Objects.requireNonNull(token, "token"));
  }

  /** Begins a term with the token {@code 1.0.test@localhost}. */
  public static TestTerm begin() {
    return begin(new Token(1, 0, "test@localhost"));
  }

  /** Begins a term with this token. */
  public static TestTerm begin(Token token) {
    TestTerm term = new TestTerm(token);
    term.outer = ThreadTerm.swap(term);
    return term;
  }

  /** Lets {@code guardedBy} accept this term, without effect. */
  @Override
  public @Nullable Object origin() {
    return null;
  }

  @Override
  public Token token() {
    return term.token();
  }

  @Override
  public boolean isCurrent() {
    return term.isCurrent();
  }

  @Override
  public Duration remaining() {
    return term.remaining();
  }

  @Override
  public <T extends AutoCloseable> T closeAtEnd(T resource) {
    return term.closeAtEnd(resource);
  }

  /**
   * Ends the term and closes its resources, as if another instance had taken over. Any thread may
   * call this; none is interrupted.
   */
  public void end() {
    term.close();
  }

  /** Ends the term. On the thread that began it, also takes it from {@link CommanderGate#term}. */
  @Override
  public void close() {
    end();
    if (Thread.currentThread().equals(thread)) {
      ThreadTerm.swap(outer);
    }
  }
}
