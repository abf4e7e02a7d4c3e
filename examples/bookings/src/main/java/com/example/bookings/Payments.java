package com.example.bookings;

/** The part of a booking that happens outside the swarm. */
interface Payments {
  /** Is called again if a request failed midway, so the provider must recognize the id. */
  void charge(String request) throws InterruptedException;
}
