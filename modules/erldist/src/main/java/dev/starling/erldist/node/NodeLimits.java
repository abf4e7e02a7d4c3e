package dev.starling.erldist.node;

/**
 * The limits of a node's tables and queues.
 *
 * @param maxProcesses live processes. Beyond it, {@code spawn} throws {@link
 *     LimitExceededException}, and a spawn request of a peer gets the reply {@code system_limit}
 * @param maxRegistrations registered names, and separately registered functions. Beyond it,
 *     registering throws {@link LimitExceededException}
 * @param maxRelationsPerConnection for each connection, and separately: monitors by the peer,
 *     monitors of the peer's processes, and links. Beyond it, a monitor fires or a link breaks
 *     immediately, with the reason {@code system_limit}
 * @param maxOutstandingCalls calls, pings and remote function calls that wait for a reply. Beyond
 *     it, a call fails with {@link LimitExceededException}
 * @param maxFunctionCalls running calls of registered functions. Beyond it, the call of a peer
 *     fails with {@code system_limit}
 * @param maxLocalBacklog queued messages from this node to itself. Beyond it, a message is dropped
 *     and counted
 * @param maxWaitingBytes memory for the messages in all mailboxes and the arguments of running
 *     function calls. Beyond it, a message is dropped and counted, and a call fails as at {@code
 *     maxFunctionCalls}. Large messages from other threads to one peer have a separate budget of
 *     the same size, but at most 64 MiB; beyond it, the sending threads block. Default: an eighth
 *     of the heap
 */
public record NodeLimits(
    int maxProcesses,
    int maxRegistrations,
    int maxRelationsPerConnection,
    int maxOutstandingCalls,
    int maxFunctionCalls,
    int maxLocalBacklog,
    long maxWaitingBytes) {
  public static final NodeLimits DEFAULTS =
      new NodeLimits(
          262_144,
          16_384,
          100_000,
          65_536,
          10_000,
          1_000_000,
          Runtime.getRuntime().maxMemory() / 8);

  public NodeLimits {
    requirePositive("maxProcesses", maxProcesses);
    requirePositive("maxRegistrations", maxRegistrations);
    requirePositive("maxRelationsPerConnection", maxRelationsPerConnection);
    requirePositive("maxOutstandingCalls", maxOutstandingCalls);
    requirePositive("maxFunctionCalls", maxFunctionCalls);
    requirePositive("maxLocalBacklog", maxLocalBacklog);
    requirePositive("maxWaitingBytes", maxWaitingBytes);
  }

  private static void requirePositive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " is at least 1, got " + value);
    }
  }
}
