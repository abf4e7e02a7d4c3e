package dev.starling.swarm.internal.guard;

/**
 * A program outside this JVM. The thread that serves it also serves others, so it has a record of
 * its own, as a thread has.
 *
 * @param node the BEAM node. Only its processes can be workers of this one
 */
public record Client(String node, Object process) {
  /** Any client of the HTTP API. Nothing links its requests, so it names its lease in each. */
  public static final Client ANONYMOUS = new Client("", "");

  private static final ScopedValue<Client> SERVED = ScopedValue.newInstance();

  /** Returns the client that the calling thread serves, or else that thread. */
  public static Object orThread() {
    return SERVED.isBound() ? SERVED.get() : Thread.currentThread();
  }

  /** Returns a scope whose requests for locks, reads and writes are those of this client. */
  public ScopedValue.Carrier scope() {
    return ScopedValue.where(SERVED, this);
  }
}
