package dev.starling.swarm.internal.host;

import java.util.regex.Pattern;

/** Recognizes names of topics that a subscriber has probably meant as patterns. */
public final class TopicPatterns {
  /** What to tell that subscriber, in ASCII. */
  public static final String WARNING =
      "looks like a pattern, but a subscription gets only the topic with exactly this name. Let all"
          + " publishers use one topic; each message names its sender.";

  /** The wildcards of grants anywhere, and those of message brokers as a whole segment. */
  private static final Pattern WILDCARD = Pattern.compile("\\*|\\{name}|(?<![^/.])[#+>](?![^/.])");

  private TopicPatterns() {}

  public static boolean looksLikeOne(String topic) {
    return WILDCARD.matcher(topic).find();
  }
}
