package dev.starling.core.restricted.leaf;

import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.message.LongList;
import java.util.ArrayList;
import java.util.List;

/** The last rounds that a base had when a feed opened, of the processes that have fed the leaf. */
final class BaseRounds {
  private final Mark self;
  private final List<Mark> last = new ArrayList<>();

  /**
   * Reads the answer of a base.
   *
   * @param self any round of the base's present process
   * @param has empty if the base covers all marks, or is of a release that does not tell
   */
  BaseRounds(Mark self, FeedMessage.Open open, LongList has) {
    this.self = self;
    List<Mark> named = open.named();
    for (int i = 0; i < Math.min(named.size(), has.size()); i++) {
      last.add(new Mark(named.get(i).node(), named.get(i).creation(), has.get(i)));
    }
  }

  boolean areTold() {
    return !last.isEmpty();
  }

  boolean has(Mark mark) {
    return mark.isOfSameProcess(self)
        || last.stream().anyMatch(it -> it.isOfSameProcess(mark) && it.round() >= mark.round());
  }
}
