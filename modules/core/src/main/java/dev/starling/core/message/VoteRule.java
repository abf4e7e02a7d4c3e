package dev.starling.core.message;

/** The rules by which a node denies its vote. {@code VoteRules} gives the reason for each. */
public enum VoteRule {
  OTHER_VOTERS("it belongs to another set of voters"),
  OLDER_VOTERS("it knows a newer set of voters"),
  OBSERVER("it or the candidate is an observer"),
  JUST_STARTED("it has just started, and an earlier vote of it may still count"),
  TERM_USED("it has voted in that term"),
  LATER_TERM("it has voted in a later term"),
  NOT_HEARD("the candidate does not answer its pings"),
  COMMANDER_KNOWN("it still knows a commander"),
  LEASE_RUNNING("its vote for another node still counts"),
  ELDER_FIRST("it waits for a node that has been running longer");

  private final String text;

  VoteRule(String text) {
    this.text = text;
  }

  /** Returns why a node denies, for operators. */
  public String text() {
    return text;
  }

  /** Returns whether the node grants the same request as soon as the rule no longer applies. */
  public boolean isTemporary() {
    return this == COMMANDER_KNOWN || this == LEASE_RUNNING || this == ELDER_FIRST;
  }
}
