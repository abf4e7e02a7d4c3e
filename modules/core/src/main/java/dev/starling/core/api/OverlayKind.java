package dev.starling.core.api;

/** The kind of an entry in the shared state. Each kind has its own ids. */
public enum OverlayKind {
  ENTITY,
  WAYPOINT,
  ANNOTATION
}
