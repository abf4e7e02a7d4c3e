package dev.starling.core.api;

/** Whether this node considers another one alive. */
public enum NodeStatus {
  /** It answers. */
  HEALTHY,
  /** It has not answered for {@code suspect-after}. It is still a member. */
  SUSPECT,
  /** It has not answered for {@code down-after}, has left, or its process has certainly ended. */
  DOWN
}
