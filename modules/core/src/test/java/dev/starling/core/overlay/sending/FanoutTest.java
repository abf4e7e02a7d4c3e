package dev.starling.core.overlay.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FanoutTest {
  @ParameterizedTest
  @ValueSource(ints = {2, 17, 18, 73, 74, 90})
  void eachMemberGetsEachChangeFromOneOther(int size) {
    List<String> nodes = IntStream.range(0, size).mapToObj(i -> "n" + i).sorted().toList();
    List<Fanout> all = nodes.stream().map(node -> fanout(node, nodes)).toList();
    for (String origin : nodes) {
      List<String> reached = new ArrayList<>(List.of(origin));
      all.forEach(fanout -> reached.addAll(fanout.targets(origin)));
      assertEquals(nodes, reached.stream().sorted().toList());
    }
    Fanout first = all.get(0);
    for (String peer : nodes.subList(1, size)) {
      assertEquals(
          nodes.stream().filter(origin -> first.targets(origin).contains(peer)).toList(),
          first.origins(peer).stream().sorted().toList());
    }
  }

  private static Fanout fanout(String self, List<String> nodes) {
    Fanout fanout = new Fanout(self);
    nodes.stream().filter(node -> !node.equals(self)).forEach(fanout::add);
    return fanout;
  }
}
