package dev.starling.core.port;

import dev.starling.core.api.Voters;
import java.util.List;

/** The election of a node that neither commands nor votes. */
public class NoElection implements ElectionView {
  @Override
  public boolean leads() {
    return false;
  }

  @Override
  public boolean votes() {
    return false;
  }

  @Override
  public List<String> voterNames() {
    return List.of();
  }

  @Override
  public Voters voters() {
    return Voters.NONE;
  }
}
