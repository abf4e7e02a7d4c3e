package com.example.bookings;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The stock of one show.
 *
 * @param holders the id of the request that has each seat, from seat 1 on
 */
record Show(int seats, Instant ends, boolean closed, List<String> holders) {
  static final int NO_SEAT = 0;

  /** A value has at most 64 KiB, and an id at most 81 bytes. */
  static final int MAX_SEATS = 500;

  int seatOf(String request) {
    return holders.indexOf(request) + 1;
  }

  /** Gives a request the next seat, unless it has one already, or none is for sale. */
  Show sell(String request) {
    if (holders.contains(request) || closed || holders.size() >= seats) {
      return this;
    }
    return new Show(
        seats, ends, false, Stream.concat(holders.stream(), Stream.of(request)).toList());
  }

  Show close() {
    return new Show(seats, ends, true, holders);
  }
}
