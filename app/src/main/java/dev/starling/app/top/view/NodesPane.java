package dev.starling.app.top.view;

import dev.starling.app.top.model.LinkRow;
import dev.starling.app.top.model.MemberRow;
import dev.starling.app.top.model.NodeStatusReport;
import dev.starling.app.top.model.ProcessRow;
import dev.starling.app.top.screen.Canvas;
import dev.starling.app.top.screen.Style;
import dev.starling.app.top.screen.Style.Color;
import dev.starling.app.top.view.StatusText.StyledText;
import dev.starling.app.top.view.Table.Column;
import dev.starling.erldist.input.TypedValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Table of nodes with their round-trip times. */
final class NodesPane {
  private static final int MIN_NAME_WIDTH = 18;
  private static final int MAX_NAME_WIDTH = 60;
  private static final int MIN_HISTORY_WIDTH = 8;
  private static final int MAX_HISTORY_WIDTH = 60;

  private NodesPane() {}

  /** Text beside the title. */
  static String summary(NodeStatusReport facts) {
    StringBuilder text = new StringBuilder(Integer.toString(facts.members().size()));
    for (String status : List.of("suspect", "down")) {
      long count = facts.members().stream().filter(m -> m.status().equals(status)).count();
      if (count > 0) {
        text.append(", ").append(count).append(' ').append(status);
      }
    }
    long troubled = facts.members().stream().filter(MemberRow::hasProblems).count();
    return troubled == 0 ? text.toString() : text + ", " + troubled + " with problems";
  }

  static void draw(Canvas canvas, NodeStatusReport facts, int selected) {
    boolean relayed = facts.members().stream().anyMatch(member -> member.via() != null);
    List<Column<MemberRow>> columns =
        List.of(
            Column.left(" ", 0, (member, width) -> mark(facts, member)),
            new Column<>(
                "NODE",
                0,
                false,
                MIN_NAME_WIDTH,
                MAX_NAME_WIDTH,
                (member, width) -> name(facts, member)),
            Column.left("STATUS", 1, (member, width) -> StatusText.status(member)),
            Column.left("ROLE", 4, (member, width) -> StatusText.role(facts, member)),
            Column.left("KIND", 9, (member, width) -> StyledText.plain(member.kind())),
            Column.left("LINK", 8, (member, width) -> quality(facts, member)),
            Column.right("RTT", 2, (member, width) -> figure(member, member.lastRttMs())),
            Column.right("P50", 6, (member, width) -> figure(member, member.p50RttMs())),
            Column.right("P99", 4, (member, width) -> figure(member, member.p99RttMs())),
            Column.right("MEMORY", 7, (member, width) -> memory(member)),
            Column.right("CPU", 7, (member, width) -> cpu(member)),
            Column.right("UP", 9, (member, width) -> uptime(member)),
            Column.left("VERSION", 10, (member, width) -> version(member)),
            Column.right("LOSS", 3, (member, width) -> loss(member)),
            new Column<>(
                "HISTORY",
                5,
                false,
                MIN_HISTORY_WIDTH,
                MAX_HISTORY_WIDTH,
                (member, width) -> history(member, width)),
            Column.right("SEEN", 9, (member, width) -> seen(member)),
            Column.left("VIA", relayed ? 7 : 10, (member, width) -> via(member)));
    new Table<>(columns, facts.members()).draw(canvas, selected);
  }

  private static StyledText mark(NodeStatusReport facts, MemberRow member) {
    if (member.hasProblems()) {
      return new StyledText("▲", Style.of(Color.YELLOW).inBold());
    }
    return facts.isCommander(member)
        ? new StyledText(StatusText.COMMANDER, Style.of(Color.YELLOW).inBold())
        : StyledText.plain(" ");
  }

  private static StyledText name(NodeStatusReport facts, MemberRow member) {
    boolean down = member.status().equals("down");
    return new StyledText(
        facts.shortName(member),
        down ? Style.DIM : facts.isCommander(member) ? Style.BOLD : Style.PLAIN);
  }

  private static StyledText quality(NodeStatusReport facts, MemberRow member) {
    LinkRow link = facts.link(member.name());
    return link == null ? StyledText.plain(Figures.UNKNOWN) : StatusText.quality(link.quality());
  }

  private static StyledText figure(MemberRow member, @Nullable Double millis) {
    return new StyledText(
        Figures.millis(millis), member.status().equals("down") ? Style.DIM : Style.PLAIN);
  }

  private static StyledText memory(MemberRow member) {
    ProcessRow process = member.process();
    return StyledText.plain(
        process == null ? Figures.UNKNOWN : TypedValues.sizeText(process.heapBytes() >> 20 << 20));
  }

  private static StyledText cpu(MemberRow member) {
    Double cpu = member.process() == null ? null : member.process().cpu();
    return StyledText.plain(cpu == null ? Figures.UNKNOWN : Figures.percent(cpu));
  }

  private static StyledText uptime(MemberRow member) {
    ProcessRow process = member.process();
    return StyledText.plain(process == null ? Figures.UNKNOWN : Figures.span(process.uptimeMs()));
  }

  private static StyledText version(MemberRow member) {
    ProcessRow process = member.process();
    return StyledText.plain(process == null ? Figures.UNKNOWN : process.version());
  }

  private static StyledText loss(MemberRow member) {
    return member.isSelf() ? StyledText.plain(Figures.UNKNOWN) : StatusText.loss(member.loss());
  }

  private static StyledText history(MemberRow member, int width) {
    return new StyledText(
        Figures.sparkline(member.rttsMs(), width),
        member.status().equals("down") ? Style.DIM : Style.of(Color.CYAN));
  }

  private static StyledText seen(MemberRow member) {
    Long silent = member.silentMs();
    return StyledText.plain(silent == null ? Figures.UNKNOWN : Figures.span(silent) + " ago");
  }

  private static StyledText via(MemberRow member) {
    return StyledText.plain(member.via() == null ? Figures.UNKNOWN : member.via());
  }
}
