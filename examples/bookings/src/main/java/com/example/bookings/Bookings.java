package com.example.bookings;

import dev.starling.core.api.StarlingException;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.util.Optional;
import java.util.UUID;
import org.springframework.stereotype.Service;

/**
 * Books once for each idempotency key. The first request claims the key, does the work, and
 * replaces its claim by the answer. If it fails midway, it frees its claim, and a repeat does the
 * work again. The claim of an instance that has died expires.
 */
@Service
class Bookings {
  /** What is stored for a key: first the claim of one attempt, and then the answer. */
  record Progress(String show, UUID attempt, boolean done, int seat) {}

  /** The seat is {@link Show#NO_SEAT} if none was for sale. */
  record Answer(int seat, boolean replayed) {}

  private final SharedMap<String, Progress> claims;
  private final SharedMap<String, Progress> answers;
  private final Flags flags;
  private final RateLimit limit;
  private final Shows shows;
  private final Payments payments;

  Bookings(
      Swarm swarm,
      Settings settings,
      Flags flags,
      RateLimit limit,
      Shows shows,
      Payments payments) {
    SharedMap<String, Progress> requests = swarm.map("requests", String.class, Progress.class);
    claims = requests.expireAfterWrite(settings.claimTime());
    answers = requests.expireAfterWrite(settings.retention());
    this.flags = flags;
    this.limit = limit;
    this.shows = shows;
    this.payments = payments;
  }

  Answer book(String tenant, String key, String show) throws InterruptedException {
    if (flags.isEnabled(Flags.SALES_PAUSED)) {
      throw new Refusal(503, "sales are paused");
    }
    limit.admit(tenant);
    String request = tenant + "/" + key;
    Progress claim = new Progress(show, UUID.randomUUID(), false, Show.NO_SEAT);
    Optional<Progress> earlier = claims.putIfAbsent(request, claim);
    if (earlier.isPresent()) {
      return replay(earlier.get(), show);
    }
    int seat;
    try {
      seat = shows.sell(show, request);
      if (seat != Show.NO_SEAT) {
        payments.charge(request);
      }
    } catch (RuntimeException failure) {
      free(request, claim, failure);
      throw failure;
    }
    answers.update(request, old -> new Progress(show, claim.attempt(), true, seat));
    return new Answer(seat, false);
  }

  /** Leaves the claim of a later attempt alone. */
  private void free(String request, Progress claim, RuntimeException failure) {
    try {
      claims.remove(request, claim);
    } catch (StarlingException leftToExpire) {
      failure.addSuppressed(leftToExpire);
    }
  }

  private static Answer replay(Progress earlier, String show) {
    if (!earlier.show().equals(show)) {
      throw new Refusal(422, "this idempotency key was used for the show " + earlier.show());
    }
    if (!earlier.done()) {
      throw new Refusal(409, "a request with this idempotency key is in progress; repeat it later");
    }
    return new Answer(earlier.seat(), true);
  }
}
