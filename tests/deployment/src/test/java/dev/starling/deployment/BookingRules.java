package dev.starling.deployment;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The rules for {@code examples/bookings}, in a history with the event {@code bookings LIMIT}. They
 * use only what the {@link Customer customers} and the {@link BoxOffice} got over HTTP, and the
 * problems that {@link BookingClients} records.
 */
final class BookingRules {
  private final List<Event> events;
  private final Verdict verdict;
  private final List<Attempt> attempts;

  /** The first final answer to each request. */
  private final Map<String, Attempt> answers = new HashMap<>();

  private BookingRules(List<Event> events, Verdict verdict) {
    this.events = events;
    this.verdict = verdict;
    attempts = all("booking").stream().map(Attempt::new).toList();
  }

  static void check(List<Event> events, Verdict verdict) {
    BookingRules rules = new BookingRules(events, verdict);
    for (Event bookings : rules.all("bookings")) {
      rules.repeatsGetTheSameAnswer();
      rules.noSeatIsSoldTwice();
      rules.showsHaveTheConfirmedBookings();
      rules.noTenantExceeds(Integer.parseInt(bookings.word(0)));
      rules.onlyFaultsFailRequests();
      rules.rolloutsLeaveNoProblem();
      rules.count();
    }
  }

  private List<Event> all(String kind) {
    return events.stream().filter(event -> event.is(kind)).toList();
  }

  private void repeatsGetTheSameAnswer() {
    for (Attempt attempt : attempts) {
      Attempt first = answers.get(attempt.request());
      if (first == null) {
        if (attempt.isFinal()) {
          answers.put(attempt.request(), attempt);
        }
      } else if (attempt.isFinal() && attempt.seat() != first.seat()) {
        violation(attempt, "another answer to a repeat: " + first + ", then " + attempt);
      } else if (attempt.beginMicros() > first.endMicros()
          && attempt.hasPassedTheLimit()
          && !attempt.replayed()) {
        violation(attempt, "the answer was forgotten: " + first + ", then " + attempt);
      }
    }
  }

  private void noSeatIsSoldTwice() {
    Map<String, Integer> seats = new HashMap<>();
    all("opening").forEach(event -> seats.put(event.word(3), Integer.parseInt(event.word(4))));
    Map<String, Attempt> sold = new HashMap<>();
    for (Attempt booking : booked()) {
      Attempt other = sold.put(booking.show() + " " + booking.seat(), booking);
      if (other != null) {
        violation(booking, "a seat is sold twice: " + other + ", and " + booking);
      }
      if (booking.seat() > seats.getOrDefault(booking.show(), 0)) {
        violation(booking, "oversold: " + booking);
      }
    }
  }

  private List<Attempt> booked() {
    return answers.values().stream()
        .filter(answer -> answer.status() == BookingApi.BOOKED)
        .toList();
  }

  private void showsHaveTheConfirmedBookings() {
    Map<String, List<String>> holdersByShow = new HashMap<>();
    for (Event closed : all("closed")) {
      List<String> holders = closed.words().subList(1, closed.words().size());
      holdersByShow.put(closed.word(0), holders);
      Set<String> seen = new HashSet<>();
      for (String request : holders) {
        Attempt answer = answers.get(request);
        if (!seen.add(request)) {
          verdict.violation(closed.micros(), "a request has two seats: " + request);
        } else if (answer == null || answer.status() != BookingApi.BOOKED) {
          verdict.violation(closed.micros(), "a seat without a confirmed booking: " + request);
        }
      }
    }
    for (Attempt booking : booked()) {
      List<String> holders = holdersByShow.getOrDefault(booking.show(), List.of());
      if (holders.indexOf(booking.request()) + 1 != booking.seat()) {
        violation(booking, "a confirmed booking is missing: " + booking);
      }
    }
  }

  /**
   * A call may have counted in any window that it touches. Giving each the earliest one with room,
   * in the order of their last windows, finds a place for all if there is any such assignment.
   */
  private void noTenantExceeds(int limit) {
    Map<String, Integer> counts = new HashMap<>();
    List<Attempt> admitted = new ArrayList<>(attempts);
    admitted.removeIf(attempt -> !attempt.hasPassedTheLimit());
    admitted.sort(Comparator.comparingLong(Attempt::lastWindow));
    for (Attempt attempt : admitted) {
      long window = attempt.firstWindow();
      while (counts.getOrDefault(attempt.tenant() + " " + window, 0) >= limit) {
        window++;
      }
      if (window > attempt.lastWindow()) {
        violation(attempt, "above the limit: " + attempt);
      } else {
        counts.merge(attempt.tenant() + " " + window, 1, Integer::sum);
      }
    }
  }

  /** A fault lasts until the service has recovered. */
  private void onlyFaultsFailRequests() {
    boolean inFault = false;
    boolean inRollout = false;
    long recoveredMicros = -1;
    int inRollouts = 0;
    int failed = 0;
    for (Event event : events) {
      switch (event.kind()) {
        case "fault" -> inFault = true;
        case "rollout" -> inRollout = true;
        case "recovered" -> {
          recoveredMicros = inFault ? event.micros() : recoveredMicros;
          inFault = false;
          inRollout = false;
        }
        case "booking", "opening" -> {
          inRollouts += inRollout ? 1 : 0;
          if (hasFailed(event) && !inFault && Event.micros(event.word(0)) > recoveredMicros) {
            failed++;
            verdict.violation(event.micros(), "a request fails without a fault: " + event);
          }
        }
        default -> {}
      }
    }
    verdict.figure(
        "%d requests in rollouts; %d failed without a fault".formatted(inRollouts, failed));
  }

  private static boolean hasFailed(Event call) {
    if (call.is("opening")) {
      return Integer.parseInt(call.word(1)) != BookingApi.OK;
    }
    Attempt attempt = new Attempt(call);
    return !attempt.hasPassedTheLimit() && attempt.status() != BookingApi.LIMITED;
  }

  private void rolloutsLeaveNoProblem() {
    List<String> known = List.of();
    boolean inFault = false;
    for (Event event : events) {
      inFault |= event.is("fault");
      if (event.is("recovered")) {
        if (!inFault && !known.containsAll(event.words())) {
          verdict.violation(event.micros(), "a problem without a fault: " + event.text());
        }
        known = event.words();
        inFault = false;
      }
    }
  }

  private void count() {
    Map<Integer, Long> statuses = countBy(attempts, Attempt::status);
    long replayed = attempts.stream().filter(Attempt::replayed).count();
    verdict.figure("rollouts: " + countBy(all("rollout"), Event::text));
    verdict.figure("faults: " + countBy(all("fault"), Event::text));
    verdict.figure("%d requests, by status (0 is none): %s".formatted(attempts.size(), statuses));
    String figures =
        "%d seats booked in %d shows, %d answers replayed"
            .formatted(booked().size(), all("closed").size(), replayed);
    verdict.figure(figures);
    if (booked().isEmpty() || replayed == 0 || !statuses.containsKey(BookingApi.LIMITED)) {
      verdict.violation(0, "nothing to judge: " + figures + ", " + statuses);
    }
  }

  private static <T, K> Map<K, Long> countBy(List<T> items, Function<T, K> key) {
    return items.stream().collect(groupingBy(key, TreeMap::new, counting()));
  }

  private void violation(Attempt attempt, String text) {
    verdict.violation(attempt.endMicros(), text);
  }
}
