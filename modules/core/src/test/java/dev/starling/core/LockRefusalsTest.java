package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.SessionMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Locks beside nodes without the right for them. */
class LockRefusalsTest implements Claim.Holder, Claim.Caller {
  private static final String B = "b@127.0.0.1";
  private final List<String> heard = new ArrayList<>();

  @Override
  public void held(Token token, Deadline end) {}

  @Override
  public void lost(String why) {}

  @Override
  public void done(LockMessage.@Nullable Answer answer) {
    heard.add("granted");
  }

  @Override
  public void failed(LockException why) {
    heard.add(why.reason() + ": " + why.getMessage());
  }

  private String acquire(CoreBench bench) {
    LockTerms terms = new LockTerms("job", "", 0, 0);
    bench.input((core, now) -> core.locks().client(now).acquire(now, terms, 0, this, this));
    assertEquals(1, heard.size());
    return heard.get(0);
  }

  private static void join(CoreBench bench) {
    bench.connect(B, 1);
    bench.receive(
        B,
        new SessionMessage.Hello(
            1_000, OptionalLong.empty(), "", Feature.wireNames(), "", null, null));
  }

  @Test
  void aNodeWithoutTheRightIsToldAtOnce() {
    String result = acquire(new CoreBench(Rights.NONE.grant("*@*", Right.LEAD)));
    assertTrue(result.startsWith("NOT_ALLOWED") && result.contains("\"write\""), result);
  }

  @Test
  void aNodeWithoutTheRightReportsThatItGetsNoShards() {
    CoreBench bench = new CoreBench(Rights.NONE.grant("*@*", Right.LEAD));
    bench.input((core, now) -> core.locks().shards(now).join(now, "g", 4, owned -> {}));
    assertEquals(
        "this node gets no shards of \"g\": it lacks the right \"write\"",
        bench.core.problems().all().get(0).text());
  }

  @Test
  void theCommanderGrantsNothingToAMemberWithoutTheRight() {
    CoreBench bench = new CoreBench(Rights.NONE.grant(CoreBench.SELF, Right.values()));
    bench.advance(Duration.ofSeconds(20));
    join(bench);
    long term = bench.core.topology().commander().token().term();
    bench.receive(
        B, new LockMessage.Request(term, 1, 1, LockMessage.Action.TRY, "job", "", 9_000, 0, 0));
    bench.receive(
        B, new LockMessage.Request(term, 2, 1, LockMessage.Action.LIST, "", "", 9_000, 0, 128));
    assertEquals(
        List.of(2L),
        bench.sentTo(B).stream()
            .filter(LockMessage.Answer.class::isInstance)
            .map(message -> ((LockMessage.Answer) message).claim())
            .toList());
    assertEquals("granted", acquire(bench));
  }
}
