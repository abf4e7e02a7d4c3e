package dev.starling.discovery.tailscale;

/** A configurable fake of Tailscale for tests. */
public interface FakeTailscale extends AutoCloseable {
  /** Returns a strategy that uses this fake. */
  Tailscale.Builder strategy();

  /** Sets the status in its responses. */
  void answers(String json) throws Exception;

  /** Accepts requests from now on, but does not respond. */
  void stalls() throws Exception;

  /** Responds with the error of a real Tailscale from now on. */
  void refuses() throws Exception;

  /** Returns the failure that a strategy reports for this error. */
  String refusal();

  /** Returns the number of requests so far. */
  long requestCount() throws Exception;
}
