package dev.starling.server.json;

import dev.starling.core.api.Voters;
import dev.starling.core.topology.VoterShortage;
import java.util.List;

/** Says what an operator should do about the voters, in the same words on every surface. */
public final class VotersAdvice {
  private VotersAdvice() {}

  /**
   * Returns one line; an empty one if there is a commander and enough voters, which are all
   * present.
   */
  public static String of(Voters voters) {
    List<String> missing = voters.missing();
    int spare = (voters.seats().size() - 1) / 2 - missing.size();
    if (!voters.whyNoCommander().isEmpty()) {
      return "no commander: " + voters.whyNoCommander();
    } else if (missing.isEmpty()
        && VoterShortage.isMinority(voters.seats().size(), voters.wanted())) {
      return "there are fewer voters than wanted, so confirmed writes are kept on fewer nodes; start more nodes";
    } else if (missing.isEmpty()) {
      return "";
    }
    return "%s %s missing%s; start %s again, or start another node, which takes the seat"
        .formatted(
            String.join(", ", missing),
            missing.size() == 1 ? "is" : "are",
            spare == 0 ? ", and if one more fails, nobody can command" : "",
            missing.size() == 1 ? "it" : "them");
  }
}
