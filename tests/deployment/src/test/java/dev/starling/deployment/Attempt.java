package dev.starling.deployment;

/**
 * One call for a booking, as its client has seen it. The event is {@code booking BEGIN STATUS
 * INSTANCE TENANT/KEY SHOW SEAT REPLAYED FIRST-WINDOW LAST-WINDOW}, at the end of the call.
 */
record Attempt(Event event) {
  long beginMicros() {
    return Event.micros(event.word(0));
  }

  long endMicros() {
    return event.micros();
  }

  int status() {
    return Integer.parseInt(event.word(1));
  }

  String request() {
    return event.word(3);
  }

  String tenant() {
    return request().substring(0, request().indexOf('/'));
  }

  String show() {
    return event.word(4);
  }

  /** Returns 0 without a seat. */
  int seat() {
    return Integer.parseInt(event.word(5));
  }

  boolean replayed() {
    return Boolean.parseBoolean(event.word(6));
  }

  /** Returns the window of the rate limit in which the call began, by the client's wall clock. */
  long firstWindow() {
    return Long.parseLong(event.word(7));
  }

  long lastWindow() {
    return Long.parseLong(event.word(8));
  }

  boolean isFinal() {
    return status() == BookingApi.BOOKED || status() == BookingApi.NO_SEAT;
  }

  boolean hasPassedTheLimit() {
    return isFinal() || status() == BookingApi.IN_PROGRESS;
  }

  @Override
  public String toString() {
    return event.toString();
  }
}
