package com.example.bookings;

import dev.starling.spring.CommanderOnly;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A stock that is not oversold. Each call is safe to repeat after an unknown outcome. */
@Component
class Shows {
  private static final Logger LOG = LoggerFactory.getLogger(Shows.class);

  private final SharedMap<String, Show> shows;
  private final SharedMap<String, Show> expiring;
  private final InstantSource clock;

  Shows(Swarm swarm, Settings settings, InstantSource clock) {
    shows = swarm.map("shows", String.class, Show.class);
    expiring = shows.expireAfterWrite(settings.retention());
    this.clock = clock;
  }

  void open(String name, int seats, Instant ends) {
    Optional<Show> present = shows.putIfAbsent(name, new Show(seats, ends, false, List.of()));
    if (present.filter(show -> show.seats() != seats || !show.ends().equals(ends)).isPresent()) {
      throw new Refusal(409, "the show " + name + " exists with other seats or another end");
    }
  }

  /** Sees each confirmed sale, whichever instance has made it. */
  Show get(String name) {
    return existing(name, shows.getLatest(name));
  }

  /** Returns the seat of a request, or {@link Show#NO_SEAT}. */
  int sell(String name, String request) {
    return shows.update(name, old -> existing(name, old).sell(request)).seatOf(request);
  }

  /** The nightly job. A closed show stays for as long as repeats can come. */
  @Scheduled(cron = "${bookings.cron}")
  @CommanderOnly
  void closePastShows() {
    shows
        .entries()
        .forEach(
            (name, show) -> {
              if (!show.closed() && show.ends().isBefore(clock.instant())) {
                Show closed = expiring.update(name, old -> existing(name, old).close());
                LOG.info(
                    "{} has sold {} of {} seats", name, closed.holders().size(), closed.seats());
              }
            });
  }

  private static Show existing(String name, Optional<Show> show) {
    return show.orElseThrow(() -> new Refusal(404, "there is no show " + name));
  }
}
