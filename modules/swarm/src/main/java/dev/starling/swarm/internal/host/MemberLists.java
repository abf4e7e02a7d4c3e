package dev.starling.swarm.internal.host;

/** The context of a strategy whose settings decide whether it is a list of members. */
public interface MemberLists {
  /** Says that the strategy reports only nodes of this swarm. Call it before the first report. */
  void listsMembers();
}
