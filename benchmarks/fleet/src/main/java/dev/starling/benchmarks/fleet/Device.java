package dev.starling.benchmarks.fleet;

import io.netty.channel.ChannelPipeline;

/** A stand-in for a vehicle. All calls are made on the event loop of its {@link Devices}. */
interface Device {
  /** Sets up a new connection. */
  void attach(ChannelPipeline pipeline);

  void ping();

  /** Writes a new position. */
  void move();

  /** Returns whether it is connected, and the server has confirmed all its writes. */
  boolean isConfirmed();
}
