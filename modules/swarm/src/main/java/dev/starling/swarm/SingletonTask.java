package dev.starling.swarm;

/** Work that one node does at a time. See {@link Swarm#singleton}. */
@FunctionalInterface
public interface SingletonTask {
  /**
   * Does the work. It may run for as long as the term lasts, or start something, hand it to {@link
   * TaskTerm#closeAtEnd} and return.
   *
   * @param term the time during which the work belongs to this node
   * @throws Exception if the work fails; it is then logged and started again
   */
  void run(TaskTerm term) throws Exception;
}
