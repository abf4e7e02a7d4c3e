package dev.starling.swarm.internal.wire;

import dev.starling.core.message.LinkMessage.Load;
import dev.starling.core.message.LinkMessage.Mark;
import dev.starling.core.message.LinkMessage.Receipt;
import java.util.List;

/** The format of marks and receipts, which {@code docs/internals/protocols/links.md} describes. */
final class LinkCodec {
  private static final List<Load> LEVELS = List.of(Load.NONE, Load.NEARBY, Load.HERE);

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              Mark.class,
              "mark",
              (mark, out) -> {
                out.put("at", mark.atMillis());
                if (mark.backlog() != mark.load()) {
                  out.put("backlog", LEVELS.indexOf(mark.backlog()));
                }
                out.put("load", LEVELS.indexOf(mark.load()));
                out.put("seq", mark.number());
              },
              in ->
                  new Mark(
                      in.integer("seq"),
                      in.integer("at"),
                      load(in.integer("load")),
                      load(in.integer(in.get("backlog") == null ? "load" : "backlog")))),
          MessageType.of(
              Receipt.class,
              "receipt",
              (receipt, out) -> {
                out.put("at", receipt.atMillis());
                out.put("seq", receipt.mark());
              },
              in -> new Receipt(in.integer("seq"), in.integer("at"))));

  private LinkCodec() {}

  private static Load load(long level) {
    return LEVELS.get((int) Math.max(0, Math.min(level, LEVELS.size() - 1)));
  }
}
