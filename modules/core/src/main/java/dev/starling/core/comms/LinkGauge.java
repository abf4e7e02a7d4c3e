package dev.starling.core.comms;

import dev.starling.core.api.LinkQuality;
import org.jspecify.annotations.Nullable;

/** The quality of one link, smoothed so that a single outlier does not change it. */
final class LinkGauge {
  private LinkQuality quality = LinkQuality.DISCONNECTED;
  private boolean measured;
  private @Nullable LinkQuality last;

  LinkQuality quality() {
    return quality;
  }

  /** Returns whether there was a sample since the link was connected. */
  boolean isMeasured() {
    return measured;
  }

  void connected() {
    measured = false;
    last = null;
    quality = LinkQuality.GOOD;
  }

  void disconnected() {
    measured = false;
    last = null;
    quality = LinkQuality.DISCONNECTED;
  }

  /**
   * Adds a sample. The first one sets the quality. Later the quality changes only if two
   * consecutive samples are both better or both worse, to the one nearer to the current quality.
   */
  void sample(LinkQuality sample) {
    LinkQuality before = last;
    last = sample;
    if (!measured) {
      measured = true;
      quality = sample;
    } else if (before != null) {
      int first = before.compareTo(quality);
      int second = sample.compareTo(quality);
      if (first > 0 && second > 0) {
        quality = before.compareTo(sample) < 0 ? before : sample;
      } else if (first < 0 && second < 0) {
        quality = before.compareTo(sample) > 0 ? before : sample;
      }
    }
  }
}
