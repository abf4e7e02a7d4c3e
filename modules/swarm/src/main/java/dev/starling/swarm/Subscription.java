package dev.starling.swarm;

/** A registration that lasts until it is closed. Closing it twice has no effect. */
public interface Subscription extends AutoCloseable {
  @Override
  void close();
}
