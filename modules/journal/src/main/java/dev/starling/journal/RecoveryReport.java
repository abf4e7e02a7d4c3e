package dev.starling.journal;

import java.util.List;

/**
 * What recovery found when a journal was opened. {@link #toString} describes it for users.
 *
 * @param isNew whether the directory contained no journal
 * @param records the total number of records that were read
 * @param findings differences from a clean close, in the order of reading; empty after a clean
 *     close
 * @param setAside the names of all files that are set aside, those of earlier recoveries included
 */
public record RecoveryReport(
    boolean isNew, long records, List<Finding> findings, List<String> setAside) {
  public RecoveryReport {
    findings = List.copyOf(findings);
    setAside = List.copyOf(setAside);
  }

  /** Returns whether the files show no loss of records. */
  public boolean isComplete() {
    return findings.stream()
        .allMatch(finding ->
            finding.kind() == Finding.Kind.NOT_CLOSED || finding.kind() == Finding.Kind.REPAIRED);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(isNew ? "new" : Finding.counted(records));
    if (!isNew && findings.isEmpty()) {
      text.append(", closed cleanly");
    }
    findings.forEach(finding -> text.append("; ").append(finding));
    if (!setAside.isEmpty()) {
      text.append("; files set aside: ").append(String.join(", ", setAside));
    }
    return text.toString();
  }
}
