package dev.starling.app.top.view;

import dev.starling.app.top.model.LinkRow;
import dev.starling.app.top.screen.Canvas;
import dev.starling.app.top.screen.Style;
import dev.starling.app.top.screen.Style.Color;
import dev.starling.app.top.view.StatusText.StyledText;
import dev.starling.app.top.view.Table.Column;
import java.util.List;

/** Table of the queried node's links with their load and message counts. */
final class LinksPane {
  private static final int MIN_NAME_WIDTH = 12;
  private static final int MAX_NAME_WIDTH = 60;

  private LinksPane() {}

  static void draw(Canvas canvas, List<LinkRow> links, int selected) {
    if (links.isEmpty()) {
      canvas.put(0, 0, "no links yet", Style.DIM);
      return;
    }
    List<Column<LinkRow>> columns =
        List.of(
            new Column<>(
                "NODE",
                0,
                false,
                MIN_NAME_WIDTH,
                MAX_NAME_WIDTH,
                (link, width) -> StyledText.plain(link.node())),
            Column.left("QUALITY", 1, (link, width) -> StatusText.quality(link.quality())),
            Column.left("", 2, (link, width) -> overload(link)),
            Column.right("RTT", 7, (link, width) -> StyledText.plain(Figures.millis(link.rttMs()))),
            Column.right("LOSS", 7, (link, width) -> StatusText.loss(link.loss())),
            Column.right("SENT", 9, (link, width) -> StyledText.plain(Long.toString(link.sent()))),
            Column.right("DROPPED", 5, (link, width) -> unwanted(link.dropped())),
            Column.right("QUEUED", 6, (link, width) -> unwanted(link.queued())),
            Column.right("SENDING", 8, (link, width) -> StyledText.plain(link.load().sending())),
            Column.right("RATE", 3, (link, width) -> StyledText.plain(link.load().rate())),
            Column.right("DELAY", 4, (link, width) -> StyledText.plain(link.load().queueDelay())),
            Column.left("VIA", 2, (link, width) -> StyledText.plain(via(link))));
    new Table<>(columns, links).draw(canvas, selected);
  }

  private static StyledText overload(LinkRow link) {
    return new StyledText(link.load().overloaded() ? "overloaded" : "", Style.of(Color.YELLOW));
  }

  private static StyledText unwanted(long count) {
    return new StyledText(Long.toString(count), count == 0 ? Style.PLAIN : Style.of(Color.YELLOW));
  }

  private static String via(LinkRow link) {
    return link.via() == null ? Figures.UNKNOWN : link.via();
  }
}
