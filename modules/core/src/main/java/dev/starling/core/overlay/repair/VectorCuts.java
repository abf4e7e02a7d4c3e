package dev.starling.core.overlay.repair;

import dev.starling.core.message.VectorPatch;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Expresses a version vector by another one that both ends know: the entries to cut from it, and
 * those to add. A cut is two numbers. The first says how many names to skip. The second is twice
 * the number of latest entries to remove from the next name, plus one to remove its retirement.
 */
final class VectorCuts {
  private VectorCuts() {}

  static VectorPatch patch(VectorPatch.Basis basis, VersionVector known, VersionVector vector) {
    List<Integer> cuts = vector.covers(known) ? List.of() : cuts(known, vector);
    return new VectorPatch(basis, cuts, vector.newerThan(apply(known, cuts)), vector.digest());
  }

  private static List<Integer> cuts(VersionVector known, VersionVector vector) {
    List<Integer> cuts = new ArrayList<>();
    int skipped = 0;
    for (Map.Entry<String, VersionVector> name : known.byNode().entrySet()) {
      if (vector.covers(name.getValue())) {
        skipped++;
        continue;
      }
      boolean retires = vector.coversRetired(name.getValue());
      VersionVector entries =
          retires ? name.getValue() : name.getValue().withoutRetired(name.getKey());
      cuts.add(skipped);
      cuts.add(2 * (entries.size() - covered(entries, vector)) + (retires ? 0 : 1));
      skipped = 0;
    }
    return cuts;
  }

  /** Returns how many of the oldest entries of one name a vector covers. */
  private static int covered(VersionVector entries, VersionVector vector) {
    int least = 0;
    int most = entries.size();
    while (least < most) {
      int middle = (least + most + 1) >>> 1;
      if (vector.covers(entries.oldest(middle))) {
        least = middle;
      } else {
        most = middle - 1;
      }
    }
    return least;
  }

  /** Returns what the cuts leave of a vector. Ignores cuts of names that do not exist. */
  static VersionVector apply(VersionVector known, List<Integer> cuts) {
    if (cuts.isEmpty()) {
      return known;
    }
    List<VersionVector> left = new ArrayList<>();
    int next = 0;
    int skipped = 0;
    for (Map.Entry<String, VersionVector> name : known.byNode().entrySet()) {
      VersionVector entries = name.getValue();
      if (next + 1 < cuts.size() && skipped == cuts.get(next)) {
        int cut = cuts.get(next + 1);
        entries = cut % 2 == 0 ? entries : entries.withoutRetired(name.getKey());
        entries = entries.oldest(entries.size() - cut / 2);
        next += 2;
        skipped = 0;
      } else {
        skipped++;
      }
      left.add(entries);
    }
    return VersionVector.joinAll(left);
  }
}
