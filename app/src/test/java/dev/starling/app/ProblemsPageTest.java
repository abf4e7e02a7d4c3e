package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.problem.ProblemCause;
import dev.starling.erldist.support.GeneratedPage;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/problems.md} from {@link ProblemCause}. */
class ProblemsPageTest {
  private static final String HEAD =
      """
      A node keeps a list of what is wrong now. `starling nodes`, the dashboard, `GET /api/v1/node`
      and `swarm.problems()` show each problem until it is solved, and the log reports when it begins
      and ends. A problem that reports single occurrences, such as a refused or expired message or a
      lost lock, ends two minutes after the last one. A node lists at most 64 problems with the same
      code.

      **Only leaves pass their problems on**, and `starling nodes --problems` on a base lists those.
      For any other node, run `starling nodes --url URL` with its address, open its dashboard, or read
      its log.

      A problem has a **code** that names its cause, such as `outbox-expired`, and a **subject**, such
      as the name of a node. Look up the code on this page, and then the subject if the code has
      several. The problem's own text has the details of your case.

      Each code belongs to a broader **kind**. In a program, tell causes apart by `problem.code()`, or
      by `code` in JSON. Later releases add codes, so expect unknown ones. A code that differs from its
      kind also stands in brackets after the subject; `problem.about()` returns the subject without it.
      """;

  private static final String OUTBOX =
      """
      The outbox

      **The outbox erases the body of a message when it is canceled or expires.** To send pending
      messages to another receiver:

      1. Save them: `starling outbox list --receiver NODE --bodies --json > messages.json`.
      2. Send each `body` again with `starling outbox send`. Give it a `--lifetime`, and a new key if
         it had one.
      3. Cancel each saved `id` with `starling outbox cancel ID`. With `--receiver`, that command would
         also erase messages that came after step 1.

      If the first receiver connects meanwhile, both can get a message. `cancel` then says "delivered"
      or "may have arrived".""";

  /** The sections, by the cause with which each begins. */
  private static final Map<ProblemCause, String> SECTIONS =
      Map.of(
          ProblemCause.DISK, "Shared data and the disk",
          ProblemCause.QUORUM, "The leader, locks and shards",
          ProblemCause.DISCOVERY, "Connections",
          ProblemCause.CERTIFICATE, "Certificates and rights",
          ProblemCause.CRITICAL_LOST, "Messages",
          ProblemCause.OUTBOX_FULL, OUTBOX,
          ProblemCause.TIMERS_LATE, "The process and its clock",
          ProblemCause.NO_ROOM, "Fleets");

  @Test
  void thePageIsUpToDate() throws IOException {
    StringBuilder page = new StringBuilder(HEAD);
    String code = "";
    for (ProblemCause cause : ProblemCause.values()) {
      if (SECTIONS.containsKey(cause)) {
        page.append("\n## " + SECTIONS.get(cause) + "\n");
      }
      if (!cause.code().equals(code)) {
        code = cause.code();
        page.append("\n### `" + code + "`\n\nKind: `" + cause.kind().code() + "`.\n");
      }
      page.append('\n').append(cause.entry());
    }

    GeneratedPage.check(getClass(), "docs/reference/problems.md", "Problems", page.toString());
  }

  @Test
  void eachEntryIsCompleteAndQuotesTheAdviceOfTheNode() {
    for (ProblemCause cause : ProblemCause.values()) {
      String entry = cause.entry();
      assertTrue(entry.startsWith("**Subject: "), entry);
      assertTrue(entry.contains("**Data at risk?**") && entry.contains("**What to do:**"), entry);
      assertFalse(plain(entry).contains("{advice}"), entry);
      assertTrue(plain(entry).contains(plain(cause.advice())), entry);
    }
  }

  @Test
  void onlyTheCodeOfAKindHasSeveralCausesAndTheyStandTogether() {
    Map<String, ProblemCause> last = new HashMap<>();
    for (ProblemCause cause : ProblemCause.values()) {
      ProblemCause before = last.put(cause.code(), cause);
      if (before != null) {
        assertEquals(cause.kind().code(), cause.code());
        assertEquals(before.kind(), cause.kind());
        assertEquals(2, EnumSet.range(before, cause).size(), cause.code());
      }
    }
    for (Problem.Kind kind : Problem.Kind.values()) {
      assertTrue(last.containsKey(kind.code()), kind.code());
    }
  }

  private static String plain(String text) {
    return text.replaceAll("[`\"]", "").toLowerCase(Locale.ROOT);
  }
}
