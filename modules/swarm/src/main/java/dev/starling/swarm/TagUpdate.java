package dev.starling.swarm;

import java.util.List;

/**
 * The members that match a {@linkplain Monitor#watchTag watch}, and how they differ from the last
 * update. All lists are sorted by node name. A node that has restarted can be in both {@code
 * removed} and {@code added}, so apply {@code removed} first.
 *
 * @param members all that match now
 * @param removed those that no longer match, are down or have left, with the tags that they had
 * @param added those that are new; in the first update, all of them
 * @param changed those that still match, and have changed any tag
 */
public record TagUpdate(
    List<TaggedMember> members,
    List<TaggedMember> removed,
    List<TaggedMember> added,
    List<TaggedMember> changed) {
  public TagUpdate {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
    added = List.copyOf(added);
    changed = List.copyOf(changed);
  }
}
