package dev.starling.server.http.view;

import dev.starling.core.api.Link;
import dev.starling.server.internal.JsonNames;
import org.jspecify.annotations.Nullable;

/** An element of {@code GET /links}. Durations are in milliseconds. Unknown values are null. */
public record LinkView(
    String node,
    String quality,
    @Nullable Double rttMs,
    double loss,
    @Nullable String via,
    long sent,
    long dropped,
    int queued) {
  public static LinkView of(Link link) {
    return new LinkView(
        link.node(),
        JsonNames.of(link.quality()),
        link.rttNanos().isPresent() ? link.rttNanos().getAsLong() / 1e6 : null,
        link.loss(),
        link.via(),
        link.sent(),
        link.dropped(),
        link.queued());
  }
}
