package dev.starling.server.http;

import dev.starling.core.api.Rights;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GrantsApiTest {
  @Test
  void aRestrictedLeafAnswersForbiddenRequestsWith403() throws Exception {
    Rights rights = Rights.parse("peer@* all\nt@* restricted tag:firmware");
    try (ServedNode leaf = new ServedNode(it -> it.leaf(true).rights(rights));
        Swarm base = leaf.startPeer(it -> it.rights(rights))) {
      Await.until(
          "the grants",
          () -> leaf.start("PUT node/tags/role", "\"base\"").join().statusCode() == 403);

      leaf.call(204, "PUT node/tags/firmware", "\"7\"");
      leaf.assertRefused(
          403,
          "to:",
          "POST messages",
          ServedNode.message("high", 1).replace(ServedNode.NAME, base.self().name()));
      leaf.assertRefused(403, "publish:news", "POST topics/news", "{\"body\":1}");
      leaf.assertRefused(403, "subscribe:news", "GET topics/news", "");
      leaf.assertRefused(403, "restricted leaf", "POST locks/job", "");
      leaf.assertRefused(403, "restricted leaf", "GET counters/km", "");
    }
  }
}
