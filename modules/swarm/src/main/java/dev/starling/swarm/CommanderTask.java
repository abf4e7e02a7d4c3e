package dev.starling.swarm;

/** Work that only the commander does. See {@link Topology#whileCommander}. */
@FunctionalInterface
public interface CommanderTask {
  /**
   * Does the work. It may run for as long as the term lasts, or start something, hand it to {@link
   * CommanderTerm#closeAtEnd} and return.
   *
   * @param term the time during which this node commands
   * @throws Exception if the work fails; it is then logged and started again, see {@link
   *     Topology#whileCommander}
   */
  void run(CommanderTerm term) throws Exception;
}
