package dev.starling;

/** NullAway must report this file. */
class Nullness {
  String name() {
    return null;
  }
}
