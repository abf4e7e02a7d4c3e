package dev.starling.swarm.internal.outbox;

import dev.starling.journal.Storage;
import java.io.IOException;

/**
 * Remembers how many outcomes the outbox keeps, in the name of an empty file. A start keeps as many
 * as it finds, but the journal also has forgotten ones, so without this file the number would grow
 * with each start.
 */
final class OutcomeLimit {
  private static final String PREFIX = "outcomes-";

  private final Storage storage;

  /** 0 if there is no file. */
  private int stored;

  OutcomeLimit(Storage storage) {
    this.storage = storage;
  }

  /** Returns the limit of the last process, or the largest number if it is unknown. */
  int read() throws IOException {
    for (String name : storage.list()) {
      if (name.matches(PREFIX + "[1-9]\\d{0,8}")) {
        stored = Math.max(stored, Integer.parseInt(name.substring(PREFIX.length())));
      }
    }
    return stored == 0 ? Integer.MAX_VALUE : stored;
  }

  /** Stores a new limit once the outcomes have reached the old one. */
  void update(int outcomes, int limit) {
    if (limit == stored || outcomes < Math.max(stored, Usage.MIN_OUTCOMES)) {
      return;
    }
    try {
      if (storage.size(PREFIX + stored) < 0) {
        storage.open(PREFIX + limit, Storage.Mode.CREATE).close();
      } else {
        storage.rename(PREFIX + stored, PREFIX + limit);
      }
      stored = limit;
      storage.syncDirectory();
    } catch (IOException e) {
      // The outbox works without it, and the next round tries again.
    }
  }
}
