package dev.starling.app.top.view;

import dev.starling.app.top.model.CommanderInfo;
import dev.starling.app.top.model.NodeStatusReport;
import dev.starling.app.top.model.SwarmModel;
import dev.starling.app.top.screen.Canvas;
import dev.starling.app.top.screen.Style;
import dev.starling.app.top.screen.Style.Color;
import dev.starling.app.top.screen.Text;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lines at the top and the bottom of the screen. */
final class Bars {
  private static final String GAP = "  ";
  private static final long MIN_EPOCH_MILLIS = 1_000_000_000_000L;
  private static final long LEEWAY_MILLIS = 60_000;

  private Bars() {}

  /** Draws the queried node, and whether it answers. */
  static void title(Canvas canvas, int y, SwarmModel model, long now, boolean withCommand) {
    NodeStatusReport facts = model.report();
    boolean old = model.isOutdated(now);
    String state = old ? "✕ old data" : "● live";
    Style style = Style.of(old ? Color.RED : Color.GREEN).inBold();
    canvas.putEndingAt(canvas.width(), y, state, style);
    int room = canvas.width() - Text.width(state) - 2;
    int x = 0;
    if (withCommand) {
      String commander = facts.command().commander();
      String text = commander == null ? "no commander" : StatusText.COMMANDER + " " + commander;
      canvas.put(0, y, Text.fit(text, room), Style.BOLD);
      return;
    }
    x = canvas.put(x, y, "Starling", Style.of(Color.CYAN).inBold()) + 2;
    x = canvas.put(x, y, Text.fit(facts.self().name(), room - x), Style.BOLD) + 2;
    canvas.put(x, y, Text.fit(model.url(), room - x), Style.DIM);
  }

  /** Draws the commander and the state of the quorum. */
  static void command(Canvas canvas, int y, NodeStatusReport facts, long now) {
    CommanderInfo command = facts.command();
    int x = 0;
    if (command.commander() == null) {
      x = canvas.put(x, y, "no commander", Style.of(Color.YELLOW).inBold());
      if (command.leader() != null) {
        String why = ": " + Text.fit(command.leader(), 60) + " leads, and waits for the last lease";
        x = canvas.put(x, y, why, Style.PLAIN);
      }
    } else {
      x = canvas.put(x, y, StatusText.COMMANDER, Style.of(Color.YELLOW).inBold());
      x = canvas.put(x + 1, y, Text.fit(command.commander(), 60), Style.BOLD);
      x = canvas.put(x, y, " commands" + since(command.term(), now), Style.PLAIN);
    }
    List<String> parts = new ArrayList<>();
    parts.add(
        "quorum %d %s by %s"
            .formatted(
                command.size(),
                command.met() ? "met" : "NOT MET",
                Figures.count(command.have(), "voter", "voters")));
    if (!command.missing().isEmpty()) {
      String names = "missing " + String.join(", ", command.missing());
      int room = canvas.width() - x - 2 * GAP.length() - Text.width(parts.get(0));
      parts.add(Text.fit(names + "; see starling voters", Math.max(0, room)));
    }
    if (!command.safe()) {
      parts.add("not safe against a split");
    }
    int warningsEnd = parts.size();
    if (command.token() != null) {
      parts.add("token " + command.token());
    }
    for (int i = 0; i < parts.size(); i++) {
      String part = parts.get(i);
      boolean bad = i == 0 ? !command.met() : i < warningsEnd;
      if (x + GAP.length() + Text.width(part) <= canvas.width()) {
        x = canvas.put(x + GAP.length(), y, part, bad ? Style.of(Color.YELLOW) : Style.PLAIN);
      }
    }
  }

  /** The term of a commander is the time of its election, unless a clock was set back. */
  private static String since(@Nullable Long term, long now) {
    if (term == null) {
      return "";
    }
    boolean isTime = term >= MIN_EPOCH_MILLIS && term <= now + LEEWAY_MILLIS;
    return isTime ? " for " + Figures.span(now - term) : " in term " + term;
  }

  /** Draws the reason for outdated data, its age and the time of the next attempt. */
  static void old(Canvas canvas, int y, SwarmModel model, long now) {
    String age = Figures.span(model.ageMillis(now));
    SwarmModel.Loss loss = model.loss();
    String why = loss == null ? "no answer yet" : loss.reason();
    String next =
        loss == null ? "still waiting" : "next try in " + Figures.span(loss.nextTryAt() - now);
    String text =
        firstThatFits(
            canvas.width() - 2,
            "No connection: %s. What you see is %s old; %s.".formatted(why, age, next),
            "No connection. What you see is %s old; %s.".formatted(age, next),
            "This is %s old; %s.".formatted(age, next),
            age + " old");
    canvas.fill(0, y, canvas.width(), " ", Style.of(Color.RED).reversed());
    canvas.put(1, y, text, Style.of(Color.RED).inBold().reversed());
  }

  private static String firstThatFits(int room, String... texts) {
    for (String text : texts) {
      if (Text.width(text) <= room) {
        return text;
      }
    }
    return Text.fit(texts[texts.length - 1], room);
  }

  /**
   * Draws the titles of all panes, for screens with space for only one. Returns the column after
   * them.
   */
  static int tabs(Canvas canvas, int y, Pane focus, SwarmModel model) {
    int x = 0;
    for (Pane pane : Pane.values()) {
      boolean isFocus = pane == focus;
      String text = (isFocus ? StatusText.FOCUS : " ") + pane.title(model);
      x = canvas.put(x, y, text, isFocus ? Style.BOLD.reversed() : Style.PLAIN) + 1;
    }
    return x;
  }

  /** Draws hints for keys, the most important first. */
  static void keys(Canvas canvas, int y, Controls controls, boolean hasMap) {
    if (controls.isTyping()) {
      int x = canvas.put(0, y, "Events with: ", Style.BOLD);
      String shown = controls.filter();
      x = canvas.put(x, y, Text.fit(shown, canvas.width() - x - 2), Style.PLAIN);
      x = canvas.put(x, y, "█", Style.PLAIN);
      hints(canvas, x + 2, y, "Enter", "keeps it", "Esc", "drops it");
    } else if (controls.isHelp()) {
      hints(canvas, 0, y, "↑↓", "scroll", "any other key", "back");
    } else {
      Pane focus = controls.focus();
      String[] keys =
          switch (focus == Pane.MAP && !hasMap ? Pane.NODES : focus) {
            case NODES, LINKS -> new String[] {"↑↓", "scroll"};
            case MAP ->
                new String[] {
                  "↑↓←→",
                  "pan",
                  "+-",
                  "zoom",
                  "0",
                  "fit",
                  "n",
                  "next",
                  "f",
                  controls.isFollowing() ? "unfollow" : "follow"
                };
            case EVENTS -> new String[] {"/", "filter", "t", "kinds", "↑↓", "scroll"};
          };
      int x = hints(canvas, 0, y, "?", "help", "q", "quit", "Tab", "pane");
      x = hints(canvas, x, y, keys);
      hints(canvas, x, y, "Enter", controls.isMaximized() ? "smaller" : "larger", "1-4", "panes");
    }
  }

  private static int hints(Canvas canvas, int from, int y, String... keysAndWords) {
    int x = from;
    for (int i = 0; i < keysAndWords.length; i += 2) {
      String key = keysAndWords[i];
      String word = keysAndWords[i + 1];
      if (x + Text.width(key) + 1 + Text.width(word) > canvas.width()) {
        break;
      }
      x = canvas.put(x, y, key, Style.BOLD);
      x = canvas.put(x + 1, y, word, Style.DIM) + GAP.length();
    }
    return x;
  }
}
