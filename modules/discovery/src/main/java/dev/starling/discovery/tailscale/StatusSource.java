package dev.starling.discovery.tailscale;

import java.io.IOException;
import java.time.Duration;

/** A source for the status of the Tailscale network. */
interface StatusSource {
  /**
   * Reads the current status.
   *
   * @param limit the timeout
   * @throws IOException if the status cannot be read or the timeout expires
   * @throws InterruptedException if the thread was interrupted
   */
  TailscaleStatus read(Duration limit) throws IOException, InterruptedException;
}
