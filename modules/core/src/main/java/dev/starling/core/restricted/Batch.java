package dev.starling.core.restricted;

import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import java.util.ArrayList;
import java.util.List;

/** Collects the items of one message. The last one may exceed its size. */
public final class Batch {
  public final List<Item> items = new ArrayList<>();
  private long leftBytes;

  public Batch(int maxBytes) {
    this.leftBytes = Math.max(1, maxBytes);
  }

  public void add(Item item) {
    items.add(item);
    leftBytes -= Scope.weight(item);
  }

  public boolean isFull() {
    return leftBytes <= 0 || items.size() >= FeedMessage.MAX_ITEMS;
  }
}
