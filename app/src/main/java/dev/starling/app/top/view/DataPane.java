package dev.starling.app.top.view;

import dev.starling.app.top.model.Place;
import dev.starling.app.top.model.SwarmModel;
import dev.starling.app.top.screen.Canvas;
import dev.starling.app.top.view.StatusText.StyledText;
import dev.starling.app.top.view.Table.Column;
import java.util.Comparator;
import java.util.List;

/** Table of the shared data, the most recently changed first. Replaces the map if it is empty. */
final class DataPane {
  private static final int MIN_WIDTH = 10;
  private static final int MAX_NAME_WIDTH = 40;
  private static final int MAX_VALUE_WIDTH = 200;

  private DataPane() {}

  /** Text beside the title. */
  static String summary(SwarmModel model) {
    return (model.isPartial() ? "the first " : "")
        + Figures.count(model.places().size(), "entry", "entries");
  }

  static void draw(Canvas canvas, SwarmModel model, int selected, long now) {
    List<Column<Place>> columns =
        List.of(
            new Column<>(
                "NAME",
                0,
                false,
                MIN_WIDTH,
                MAX_NAME_WIDTH,
                (place, width) -> StyledText.plain(place.title())),
            Column.right(
                "CHANGED",
                1,
                (place, width) -> StyledText.plain(Figures.span(now - place.changedAt()) + " ago")),
            new Column<>(
                "VALUE",
                0,
                false,
                MIN_WIDTH,
                MAX_VALUE_WIDTH,
                (place, width) -> StyledText.plain(place.value())));
    List<Place> latest =
        model.places().stream()
            .sorted(Comparator.comparingLong(Place::changedAt).reversed())
            .toList();
    new Table<>(columns, latest).draw(canvas, selected);
  }
}
