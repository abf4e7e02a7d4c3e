package dev.starling.app.top.view;

import dev.starling.app.top.screen.Canvas;
import dev.starling.app.top.screen.Style;
import dev.starling.app.top.screen.Text;
import java.util.ArrayList;
import java.util.List;

/** Explains terms and keys. */
final class HelpPage {
  private static final int TERM_WIDTH = 14;
  private static final int NARROW = 60;

  private static final String[][] WORDS = {
    {"node", "one process of the swarm: a JVM (starling), or Erlang or Elixir (beam)"},
    {"commander", "★ the elected leader; if it fails, another node takes over"},
    {"wingmate", "a node that votes, and can become commander"},
    {"observer", "a node that neither votes nor becomes commander"},
    {"relay", "a node that is preferred to forward messages for others"},
    {"quorum", "number of votes that a commander needs; with fewer there is none"},
    {"safe", "no: two partitions could each have a commander"},
    {"term", "number of the election: each new commander has a higher term"},
    {"token", "fencing token (term, birth, node): the higher token is the newer commander"},
    {"healthy", "● the node answers pings"},
    {"suspect", "◐ no answer for some seconds: the node may be down or slow"},
    {"down", "✕ no answer for a long time, or known to have ended"},
    {"problems", "▲ a leaf in trouble: starling nodes --problems says why"},
    {"ordinary", "no leaf; it passes no problems on, so ask it: starling nodes --url URL"},
    {"RTT", "round-trip time, from a ping to its answer"},
    {"p50", "median of the last 60 round-trip times"},
    {"p99", "99th percentile of the last 60 round-trip times"},
    {"loss", "share of the last 60 pings that had no answer within 5 s"},
    {"history", "recent round-trip times as bars; each row has its own scale"},
    {"via", "the node that relays messages to this one, if no direct link works"},
    {"excellent", "▂▄▆█ median round-trip time below 10 ms"},
    {"good", "▂▄▆ below 50 ms"},
    {"degraded", "▂▄ below 200 ms: low messages are dropped"},
    {"poor", "▂ below 1 s: normal messages are also dropped"},
    {"disconnected", "✕ slower, or no connection. Loss lowers the quality further"},
    {"critical", "messages that are retried until acknowledged or past their deadline"},
    {"high", "messages that are sent over any link, and wait up to 5 s for one"},
    {"normal", "messages that are sent if the link is degraded or better"},
    {"low", "messages that are sent if the link is good or better"},
    {"sent", "messages sent over the link; dropped: not sent, because the link was too poor"},
    {"queued", "messages that wait for the link"},
    {"sending", "what the link carries now; figures in parentheses: the link to the relay"},
    {"rate", "what the link carried when it was last full"},
    {"delay", "how long bytes wait on the path, where no message overtakes them"},
    {"overloaded", "for 30 s or longer, more has been offered than the link carries"},
    {"entity", "a moving object; ↗ heading, ○ no update for 5 s, ✕ for 30 s"},
    {"waypoint", "◆ a marked position; a note (▪) is an annotation"},
  };

  private static final String[][] KEYS = {
    {"?", "shows this page; any other key closes it"},
    {"q, Ctrl-C", "quits the dashboard; the swarm keeps running"},
    {"1 2 3 4, Tab", "goes to a pane"},
    {"Enter, z", "maximizes the pane, or restores it"},
    {"↑ ↓ PgUp PgDn", "scroll; on the map the arrows pan"},
    {"+ -", "map: zoom in and out"},
    {"0", "map: show everything"},
    {"n p", "map: select next or previous; Esc clears the selection"},
    {"f", "map: keep the selected place in the center"},
    {"t", "events: change the kinds shown"},
    {"/", "events: filter by text; Enter keeps the filter, Esc removes it"},
  };

  private HelpPage() {}

  private record Line(String term, String text) {}

  static void draw(Canvas canvas, Controls controls) {
    List<Line> lines = lines(canvas.width());
    controls.limitHelp(lines.size() - canvas.height());
    int top = controls.helpTop();
    for (int y = 0; y < canvas.height() && top + y < lines.size(); y++) {
      Line line = lines.get(top + y);
      if (line.text().isEmpty()) {
        canvas.put(0, y, line.term(), Style.BOLD);
      } else {
        canvas.put(1, y, line.term(), Style.BOLD);
        canvas.put(indent(canvas.width()), y, line.text().strip(), Style.PLAIN);
      }
    }
  }

  private static int indent(int width) {
    return width < NARROW ? 3 : TERM_WIDTH + 2;
  }

  private static List<Line> lines(int width) {
    List<Line> lines = new ArrayList<>();
    lines.add(new Line("Words", ""));
    add(lines, WORDS, width);
    lines.add(new Line("", ""));
    lines.add(new Line("Keys", ""));
    add(lines, KEYS, width);
    return lines;
  }

  private static void add(List<Line> lines, String[][] entries, int width) {
    for (String[] entry : entries) {
      List<String> texts = Text.wrap(entry[1], width - indent(width));
      boolean narrow = width < NARROW;
      if (narrow) {
        lines.add(new Line(entry[0], " "));
      }
      for (int i = 0; i < texts.size(); i++) {
        lines.add(new Line(narrow || i > 0 ? "" : entry[0], texts.get(i)));
      }
    }
  }
}
