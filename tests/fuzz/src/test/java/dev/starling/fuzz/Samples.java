package dev.starling.fuzz;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.VoterSet;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Change;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Data for the seeds of several formats. */
public final class Samples {
  /** The time at which all inputs arrive. */
  public static final long NOW_MILLIS = 1_795_358_139_000L;

  /** A value of each type. */
  public static final List<Value> VALUES =
      List.of(
          Value.list(Value.NULL, Value.FALSE, Value.TRUE),
          Value.tuple(Value.of(-1), Value.of(1L << 40)),
          new Value.Int(BigInteger.TWO.pow(70)),
          Value.of(1.5),
          Value.of("a\u00e4"),
          new Value.Bytes(new byte[] {-1}),
          Value.atom("a"),
          Value.map(List.of(Value.of(1), Value.atom("b")), List.of(Value.NULL, Value.of(2))),
          Value.map(Map.of("v", Value.TRUE)));

  public static final VoterSet VOTERS =
      new VoterSet(1, 2, 1, 3, 3, List.of(new VoterSet.Seat("a@h", 9)));

  private Samples() {}

  /** Returns changes in which two replicas write these values to a few keys, and remove one. */
  public static List<Delta<OverlayKey, Value.Dictionary>> changes() {
    List<Delta<OverlayKey, Value.Dictionary>> deltas = new ArrayList<>();
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    for (int i = 0; i <= VALUES.size(); i++) {
      Replica replica = Replica.of(i % 2 == 0 ? "a@h" : "b@h", 5);
      OverlayKey key = new OverlayKey(List.of(OverlayKind.values()).get(i % 3), "k" + i % 3);
      long stamp = (NOW_MILLIS << 16) + i;
      Change<OverlayKey, Value.Dictionary> change =
          i < VALUES.size()
              ? store.put(replica, stamp, key, Value.map(Map.of("v", VALUES.get(i))))
              : store.remove(replica, stamp, key);
      store = store.apply(change);
      deltas.add(Delta.of(change));
    }
    return deltas;
  }
}
