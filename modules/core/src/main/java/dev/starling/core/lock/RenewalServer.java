package dev.starling.core.lock;

import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage.Renew;
import dev.starling.core.message.LockMessage.Renewed;
import dev.starling.core.message.LongList;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Answers the {@link Renewals} of all holders in one term. It remembers the last round of each, but
 * checks every lease against the table again.
 */
final class RenewalServer {
  private record Round(long id, Set<Long> claims) {}

  private final LockTable table;
  private final LeaseStamps stamps;
  private final Map<String, Round> rounds = new HashMap<>();

  RenewalServer(LockTable table, LeaseStamps stamps) {
    this.table = table;
    this.stamps = stamps;
  }

  Renewed decide(Now now, String from, Renew request) {
    Round last = rounds.remove(from);
    Set<Long> claims = new HashSet<>();
    if (last != null && last.id() == request.since()) {
      claims = last.claims();
    } else if (request.since() != 0) {
      return new Renewed(request.round(), null, LongList.EMPTY);
    }
    request.removed().forEach(claims::remove);
    request.added().forEach(claims::add);
    List<Long> refused = new ArrayList<>();
    for (Long claim : claims) {
      if (renew(now, from, claim) < request.validMillis()) {
        refused.add(claim);
      }
    }
    refused.forEach(claims::remove);
    rounds.put(from, new Round(request.round(), claims));
    return new Renewed(
        request.round(), stamps.next(now, request.validMillis()), LongList.copyOf(refused));
  }

  /** Returns for how many milliseconds the holder may count on the lease. */
  private long renew(Now now, String from, long claim) {
    LockEntry entry = table.ofClaim(now, claim);
    if (entry == null || entry.holdMillis() == 0 || !entry.token().node().equals(from)) {
      return 0;
    }
    table.renew(now, entry);
    return table.validMillis(now, entry.name());
  }

  void handleDisconnected(String node) {
    rounds.remove(node);
  }
}
