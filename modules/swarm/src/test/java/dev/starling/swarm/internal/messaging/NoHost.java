package dev.starling.swarm.internal.messaging;

/** For an inbox outside of a node, which has no timer and reports no problems. */
final class NoHost {
  private NoHost() {}

  static MessageInbox.Host create() {
    return new MessageInbox.Host(
        "", (_, _) -> {}, new InboxProblems(_ -> {}), false, InboxClient.inMemory());
  }
}
