package dev.starling.core.port;

import dev.starling.core.api.Right;
import dev.starling.core.message.Feature;
import dev.starling.core.message.SessionMessage;
import java.util.Set;

/**
 * The hello of a member, with what its session knows about it.
 *
 * @param rights what the member may do on this node
 * @param mayRelay whether it may pass on what other nodes have sent
 * @param features what it has announced on this connection, including this hello
 * @param isFirst whether it is the first hello on this connection
 */
public record Greeting(
    ConnectedPeer peer,
    SessionMessage.Hello hello,
    Set<Right> rights,
    boolean mayRelay,
    Set<Feature> features,
    boolean isFirst) {
  /** Returns the name of the member. */
  public String node() {
    return peer.node();
  }

  /** Returns whether the member has that feature. */
  public boolean supports(Feature feature) {
    return features.contains(feature);
  }

  /** Returns whether this is the first hello on its connection that announces that feature. */
  public boolean introduces(Feature feature) {
    return supports(feature) && isFirst;
  }
}
