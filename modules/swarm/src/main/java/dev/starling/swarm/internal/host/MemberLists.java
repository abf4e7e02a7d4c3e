package dev.starling.swarm.internal.host;

/** The context of a strategy that may be a list of members. */
public interface MemberLists {
  /** Says that the strategy reports only nodes of this swarm. Call it before the first report. */
  void listsMembers();

  /** Says that the list could be read, although the search is about to report a failure. */
  void answered();
}
