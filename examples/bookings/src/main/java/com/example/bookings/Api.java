package com.example.bookings;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.StarlingException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The routes. A real service would authenticate its callers, and take the tenant from that. */
@RestController
class Api {
  private static final Logger LOG = LoggerFactory.getLogger(Api.class);

  /** A key has at most 188 bytes, and a slash separates its parts. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,40}");

  private final Bookings bookings;
  private final Shows shows;
  private final Flags flags;

  Api(Bookings bookings, Shows shows, Flags flags) {
    this.bookings = bookings;
    this.shows = shows;
    this.flags = flags;
  }

  @PutMapping("/shows/{show}")
  void open(@PathVariable String show, @RequestParam int seats, @RequestParam Instant ends) {
    if (seats < 1 || seats > Show.MAX_SEATS) {
      throw new Refusal(400, "a show has 1 to " + Show.MAX_SEATS + " seats");
    }
    shows.open(checked("show", show), seats, ends);
  }

  @GetMapping("/shows/{show}")
  Show show(@PathVariable String show) {
    return shows.get(checked("show", show));
  }

  @PostMapping("/shows/{show}/bookings")
  ResponseEntity<Object> book(
      @PathVariable String show,
      @RequestHeader("Tenant") String tenant,
      @RequestHeader("Idempotency-Key") String key)
      throws InterruptedException {
    Bookings.Answer answer =
        bookings.book(
            checked("tenant", tenant), checked("idempotency key", key), checked("show", show));
    boolean booked = answer.seat() != Show.NO_SEAT;
    return ResponseEntity.status(booked ? HttpStatus.CREATED : HttpStatus.GONE)
        .header("Idempotent-Replayed", Boolean.toString(answer.replayed()))
        .body(
            booked
                ? Map.of("seat", answer.seat())
                : ProblemDetail.forStatusAndDetail(HttpStatus.GONE, "no seat is for sale"));
  }

  @PutMapping("/flags/{flag}/{on}")
  void setFlag(@PathVariable String flag, @PathVariable boolean on) {
    flags.set(checked("flag", flag), on);
  }

  @GetMapping("/flags")
  List<String> flags() {
    return flags.enabled();
  }

  /** No majority, a full store or an unknown outcome. The client repeats with the same key. */
  @ExceptionHandler({StarlingException.class, OverlayException.class})
  ProblemDetail unavailable(RuntimeException e) {
    LOG.warn("a request has failed: {}", e.toString());
    return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, "repeat the request");
  }

  private static String checked(String what, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new Refusal(400, "the " + what + " must be 1 to 40 letters, digits, '-' or '_'");
    }
    return name;
  }
}
