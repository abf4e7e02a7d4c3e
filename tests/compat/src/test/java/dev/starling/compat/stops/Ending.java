package dev.starling.compat.stops;

/** The ways in which a process ends. */
enum Ending {
  CLOSE,
  SIGTERM,
  SYSTEM_EXIT,
  /** SIGTERM for a Spring application, whose context then closes the node. */
  SPRING,
  KILL
}
