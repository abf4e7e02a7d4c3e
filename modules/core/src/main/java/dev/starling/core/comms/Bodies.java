package dev.starling.core.comms;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;

/** Checks what the application sends. */
public final class Bodies {
  private Bodies() {}

  /**
   * Returns the size of a body on the wire.
   *
   * @throws OverlayException as {@link OverlayLimits#checkValue}
   */
  public static long checkedSize(Value body, OverlayLimits limits) {
    if (body instanceof Value.Text) { // It has no depth, so one pass over its characters tells all.
      long bytes = OverlayLimits.size(body);
      if (bytes <= limits.maxValueBytes()) {
        return bytes;
      }
    }
    limits.checkValue(body);
    return OverlayLimits.size(body);
  }
}
