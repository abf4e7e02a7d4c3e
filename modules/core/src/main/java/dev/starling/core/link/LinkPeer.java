package dev.starling.core.link;

import dev.starling.core.message.Message;
import dev.starling.core.port.LinkWriter;
import org.jspecify.annotations.Nullable;

/** What a link has to know about the node at its other end. */
public interface LinkPeer {
  String node();

  LinkWriter.Format format();

  /** Returns the form of a message that the node reads best; null if it cannot read it. */
  @Nullable Message readable(Message message);

  /** Returns whether either end is a leaf. */
  boolean isLeafLink();
}
