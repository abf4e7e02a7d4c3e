package dev.starling.core.overlay;

import dev.starling.core.api.OverlayException;

/**
 * Callback for the result of a local write. Exactly one of its methods is called, on the event
 * loop: when the write is on disk, or within the call if nothing is stored.
 */
public interface WriteCallback {
  /** Ignores the result. */
  WriteCallback IGNORED =
      new WriteCallback() {
        @Override
        public void done() {}

        @Override
        public void refused(OverlayException why) {}
      };

  /** The write has taken effect. */
  void done();

  /** The write was refused, and nothing was changed. */
  void refused(OverlayException why);
}
