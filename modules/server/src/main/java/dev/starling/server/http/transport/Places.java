package dev.starling.server.http.transport;

/**
 * A limit on concurrent requests of one kind. The program gets a few places in any case, so that
 * clients with the token for reading cannot lock out the program. Thread-safe.
 */
public final class Places {
  static final int RESERVED = 16;

  private final int size;
  private int taken;
  private int takenByProgram;

  public Places(int size) {
    this.size = size;
  }

  /** Takes a place, unless none is free for this request. */
  public synchronized boolean tryTake(Exchange exchange) {
    boolean isProgram = exchange.mayUseReservedPlaces();
    if (taken >= size && !(isProgram && takenByProgram < RESERVED)) {
      return false;
    }
    taken++;
    takenByProgram += isProgram ? 1 : 0;
    return true;
  }

  public synchronized void release(Exchange exchange) {
    taken--;
    takenByProgram -= exchange.mayUseReservedPlaces() ? 1 : 0;
  }

  /** Returns whether a burst of further requests could be refused. */
  synchronized boolean isCrowded() {
    return taken > size / 2;
  }

  public synchronized int taken() {
    return taken;
  }
}
