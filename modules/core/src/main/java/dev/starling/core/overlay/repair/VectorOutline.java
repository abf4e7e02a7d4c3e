package dev.starling.core.overlay.repair;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.VectorPatch;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes a version vector by the digests of some pieces, so that a member which has a similar
 * one can refer to them. Groups of names cover the writers that have long been quiet. Beginnings,
 * the oldest entries of one name, cover the earlier starts of those that are active.
 */
final class VectorOutline {
  /** Fewer entries take about as many bytes as a digest. */
  private static final int SHORTEST_BEGINNING = 3;

  private final int groups;

  /** The groups, and then the beginnings. */
  private final List<List<VersionVector>> pieces;

  VectorOutline(VersionVector vector, String self) {
    Map<String, VersionVector> names = vector.byNode();
    groups = (int) Math.min(names.size(), 3 * Math.sqrt(names.size()));
    pieces = grouped(names, groups);
    // The member most likely lacks starts of this node, so those get finer steps.
    names.forEach((name, entries) -> addBeginnings(entries, name.equals(self) ? 2 : 16));
  }

  private void addBeginnings(VersionVector entries, int factor) {
    for (int cut = 1;
        entries.size() - cut >= SHORTEST_BEGINNING
            && pieces.size() < OverlayMessage.Outline.MAX_DIGESTS;
        cut *= factor) {
      pieces.add(List.of(entries.oldest(entries.size() - cut)));
    }
  }

  private static List<List<VersionVector>> grouped(Map<String, VersionVector> names, int count) {
    List<List<VersionVector>> groups = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      groups.add(new ArrayList<>());
    }
    if (count > 0) {
      names.forEach((name, entries) ->
          groups.get(Math.floorMod(Replica.of(name).digest(), count)).add(entries));
    }
    return groups;
  }

  private static long digest(List<VersionVector> piece) {
    return piece.stream().mapToLong(VersionVector::digest).sum();
  }

  OverlayMessage.Outline toMessage() {
    List<Long> digests = pieces.stream().map(VectorOutline::digest).toList();
    return new OverlayMessage.Outline(
        digests.subList(0, groups), digests.subList(groups, digests.size()));
  }

  /** Returns the entries of the pieces that a patch selects. Ignores pieces that do not exist. */
  VersionVector select(List<Integer> selection) {
    List<VersionVector> chosen = new ArrayList<>();
    long index = -1;
    for (int skipped : selection) {
      index += skipped + 1L;
      if (index < pieces.size()) {
        chosen.addAll(pieces.get((int) index));
      }
    }
    return VersionVector.joinAll(chosen);
  }

  /** Expresses a vector by the pieces in the outline of a member. */
  static VectorPatch patch(OverlayMessage.Outline theirs, VersionVector vector) {
    List<List<VersionVector>> groups = grouped(vector.byNode(), theirs.groups().size());
    Map<Long, Integer> beginnings = new HashMap<>();
    for (int i = 0; i < theirs.beginnings().size(); i++) {
      beginnings.put(theirs.beginnings().get(i), groups.size() + i);
    }
    Map<Integer, VersionVector> common = new TreeMap<>();
    for (int i = 0; i < groups.size(); i++) {
      if (digest(groups.get(i)) == theirs.groups().get(i)) {
        common.put(i, VersionVector.joinAll(groups.get(i)));
      } else if (!beginnings.isEmpty()) {
        groups.get(i).forEach(entries -> addLongestBeginning(entries, beginnings, common));
      }
    }
    List<Integer> selection = new ArrayList<>();
    int next = 0;
    for (int index : common.keySet()) {
      selection.add(index - next);
      next = index + 1;
    }
    VersionVector news = vector.newerThan(VersionVector.joinAll(List.copyOf(common.values())));
    return new VectorPatch(VectorPatch.Basis.OUTLINE, selection, news, vector.digest());
  }

  private static void addLongestBeginning(
      VersionVector entries, Map<Long, Integer> offered, Map<Integer, VersionVector> common) {
    for (VersionVector part = entries;
        part.size() >= SHORTEST_BEGINNING;
        part = part.oldest(part.size() - 1)) {
      Integer index = offered.get(part.digest());
      if (index != null) {
        common.put(index, part);
        return;
      }
    }
  }
}
