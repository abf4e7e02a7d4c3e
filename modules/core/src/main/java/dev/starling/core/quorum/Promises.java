package dev.starling.core.quorum;

import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.Survey;
import dev.starling.core.port.Now;
import dev.starling.core.time.Alarm;
import dev.starling.core.topology.Mandate;
import java.util.List;

/**
 * The first phase of Paxos: a survey that asks a voter only after it has stored the term of this
 * leader. Its acknowledgements name that term from then on, also after a restart. So whatever an
 * earlier leader can still confirm is in one of the answers.
 */
public final class Promises {
  private final Mandate mandate;
  private final Copies copies;
  private final DataQuorum quorum;
  private final Alarm again = new Alarm();
  private List<String> voters;
  private Survey survey;

  Promises(Mandate mandate, Copies copies, DataQuorum quorum) {
    this.mandate = mandate;
    this.copies = copies;
    this.quorum = quorum;
    this.voters = mandate.voterNames();
    this.survey = copies.beginSurvey(false);
  }

  /** Asks whom it may, and returns whether this node has the data of a majority that promises. */
  public boolean advance(Now now) {
    if (!mandate.hasVoters()) {
      return true;
    }
    if (!voters.equals(mandate.voterNames())) {
      end();
      voters = mandate.voterNames();
      survey = copies.beginSurvey(false);
    }
    boolean repeats = again.take(now);
    again.setWithin(now, mandate.leaseNanos() / 2);
    for (String node : quorum.connected()) {
      if (mandate.hasPromised(node)) {
        survey.ask(now, node, repeats && survey.copyOf(node) == null);
      }
    }
    return quorum.isQuorum(true, survey::isCaughtUpWith);
  }

  public void end() {
    copies.endSurvey(survey);
  }
}
