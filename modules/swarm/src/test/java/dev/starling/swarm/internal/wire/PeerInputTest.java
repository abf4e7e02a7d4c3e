package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.StateJournal;
import dev.starling.crdt.CausalStore;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.FloatTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.disk.JournalRecords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Validation of the messages of peers. */
class PeerInputTest {
  private static final long NOW_MILLIS = 1_795_358_139_000L;
  private static final long STAMP = NOW_MILLIS << 16;

  /** Fields in which any number is valid. */
  private static final Set<String> ANY =
      Set.of(
          "digest",
          "vector_digest",
          "checksum",
          "parts",
          "exchange",
          "body",
          "versions",
          "voters",
          "claim");

  /** The same for single messages: a hash, and random numbers that name a round. */
  private static final Set<String> ANY_IN_ONE =
      Set.of("labels_change.hash", "lock_renew.round", "lock_renew.since", "lock_renewed.round");

  private static MessageCodec.Decoded receive(Term term) {
    return MessageCodec.receive(term, NOW_MILLIS);
  }

  /** Uses the examples in the documentation, which include every kind of message. */
  @Test
  void everyNumberInAMessageHasAValidRange() throws Exception {
    int changed = 0;
    for (String page :
        List.of(
            "starling",
            "overlay",
            "topology",
            "comms",
            "relays",
            "views",
            "labels",
            "topics",
            "locks")) {
      for (Map.Entry<String, byte[]> example : MessageCodecTest.examples(page + ".md").entrySet()) {
        TupleTerm term = (TupleTerm) MessageCodecTest.decode(example.getValue());
        MapTerm fields = (MapTerm) term.get(3);
        assertInstanceOf(MessageCodec.Known.class, receive(term), example.getKey());
        for (Map.Entry<Term, Term> field : fields.entries().entrySet()) {
          String name = ((Atom) field.getKey()).name();
          if (ANY.contains(name) || ANY_IN_ONE.contains(example.getKey() + "." + name)) {
            continue;
          }
          for (Term value : withOneNumberFalse(field.getValue())) {
            Map<Term, Term> copy = new LinkedHashMap<>(fields.entries());
            copy.put(field.getKey(), value);
            Term wrong = TupleTerm.of(term.get(0), term.get(1), term.get(2), new MapTerm(copy));
            MessageCodec.Decoded decoded = receive(wrong);
            assertTrue(
                decoded instanceof MessageCodec.Malformed
                    || (decoded instanceof MessageCodec.Known known && known.refused() > 0),
                () -> example.getKey() + " with " + name + " = " + value + " is " + decoded);
            changed++;
          }
        }
      }
    }
    assertTrue(changed > 200, "only " + changed);
  }

  /** Returns copies of a term, each with one integer replaced by an implausible one. */
  private static List<Term> withOneNumberFalse(Term term) {
    if (term instanceof IntegerTerm) {
      return List.of(
          IntegerTerm.of(Long.MAX_VALUE),
          IntegerTerm.of((1L << 62) + 1),
          IntegerTerm.of(Long.MIN_VALUE));
    }
    List<Term> elements =
        term instanceof TupleTerm tuple
            ? tuple.elements()
            : term instanceof ListTerm list ? list.elements() : List.of();
    List<Term> copies = new ArrayList<>();
    for (int i = 0; i < elements.size(); i++) {
      for (Term element : withOneNumberFalse(elements.get(i))) {
        List<Term> copy = new ArrayList<>(elements);
        copy.set(i, element);
        copies.add(term instanceof TupleTerm ? new TupleTerm(copy) : new ListTerm(copy));
      }
    }
    return copies;
  }

  /** A node with a wrong clock must still be able to connect, for example one set to 1970. */
  @Test
  void acceptsNodesWhoseClockIsWrongByDecades() {
    for (long millis : new long[] {0, 946_684_800_000L, 4_102_444_800_000L}) {
      Term hello =
          MessageCodec.encode(
              new SessionMessage.Hello(
                  millis * 1_000, OptionalLong.empty(), "1", List.of(), "", null, null));
      assertInstanceOf(MessageCodec.Known.class, MessageCodec.receive(hello, NOW_MILLIS));
      Term now =
          MessageCodec.encode(
              new SessionMessage.Hello(
                  NOW_MILLIS * 1_000, OptionalLong.empty(), "1", List.of(), "", null, null));
      assertInstanceOf(MessageCodec.Known.class, MessageCodec.receive(now, millis));
    }
  }

  private static Term changes(Term... entries) {
    List<Term> numbered = new ArrayList<>();
    for (int i = 0; i < entries.length; i++) {
      TupleTerm entry = (TupleTerm) entries[i];
      Term write =
          TupleTerm.of(
              IntegerTerm.of(0), IntegerTerm.of(i + 1), IntegerTerm.of(STAMP), entry.get(1));
      numbered.add(
          TupleTerm.of(Atom.of("entity"), entry.get(0), ListTerm.EMPTY, ListTerm.of(write)));
    }
    MapTerm fields =
        MapTerm.of(
            Atom.of("seq"),
            IntegerTerm.of(1),
            Atom.of("more"),
            Atom.FALSE,
            Atom.of("replicas"),
            ListTerm.of(TupleTerm.of(BinaryTerm.utf8("x@h"), IntegerTerm.of(7))),
            Atom.of("spans"),
            ListTerm.of(
                TupleTerm.of(IntegerTerm.of(0), IntegerTerm.of(0), IntegerTerm.of(entries.length))),
            Atom.of("entries"),
            new ListTerm(numbered));
    return MessageCodecTest.envelope(1, "overlay_changes", fields);
  }

  private static Term entry(Term id, Term value) {
    return TupleTerm.of(id, value);
  }

  private static Term value(Term inside) {
    return MapTerm.of(BinaryTerm.utf8("k"), inside);
  }

  @Test
  void ignoresInvalidWritesAndAppliesTheOthers() {
    Term good = value(IntegerTerm.of(1));
    Term deep = IntegerTerm.of(1);
    for (int i = 0; i < 40; i++) {
      deep = ListTerm.of(deep);
    }
    Map<String, Term> bad = new LinkedHashMap<>();
    bad.put("at most 65536 bytes", entry(id("x"), value(BinaryTerm.wrap(new byte[1 << 17]))));
    bad.put("at most 32 deep", entry(id("x"), value(deep)));
    bad.put("text is not UTF-8", entry(id("x"), value(BinaryTerm.wrap(new byte[] {-1}))));
    bad.put("is not a value", entry(id("x"), value(new Pid(Atom.of("a@h"), 1, 1, 1))));
    bad.put("is no map", entry(id("x"), IntegerTerm.of(1)));
    bad.put("an id is not UTF-8", entry(BinaryTerm.wrap(new byte[] {'a', -1}), good));
    bad.put("1 to 255 bytes of UTF-8, this one has 0", entry(id(""), good));
    bad.put("1 to 255 bytes of UTF-8, this one has 256", entry(id("x".repeat(256)), good));
    bad.forEach((why, entry) -> {
      MessageCodec.Known known =
          assertInstanceOf(
              MessageCodec.Known.class,
              receive(changes(entry(id("a"), good), entry, entry(id("b"), good))));
      assertEquals(1, known.refused());
      assertTrue(String.valueOf(known.refusal()).contains(why), known.refusal());
      CausalStore<OverlayKey, Value.Dictionary> store =
          CausalStore.<OverlayKey, Value.Dictionary>empty()
              .apply(((OverlayMessage.Changes) known.message()).delta());
      assertEquals(2, store.size());
      assertEquals(3, store.vector().toMap().values().iterator().next());
    });
  }

  private static Term id(String text) {
    return BinaryTerm.utf8(text);
  }

  /** Random accepted messages survive the journal and forwarding without a change. */
  @Test
  void acceptedWritesAreStoredAndForwardedUnchanged() throws Exception {
    int accepted = 0;
    for (int seed = 0; seed < 5_000; seed++) {
      Term message = changes(entry(id("x"), value(random(new Random(seed), 3))));
      MessageCodec.Known known = assertInstanceOf(MessageCodec.Known.class, receive(message));
      if (known.refused() > 0) {
        continue;
      }
      accepted++;
      OverlayMessage.Changes changes = (OverlayMessage.Changes) known.message();
      assertEquals(
          message, MessageCodecTest.throughTheCodec(MessageCodec.encode(changes)), "seed " + seed);
      JournalRecords records = new JournalRecords();
      JournalRecords.Replay sum = records.new Replay();
      records.encode(new StateJournal.Changes(List.of(changes.delta()))).forEach(sum::add);
      JournalRecords.Replay again = records.new Replay();
      records.encode(sum.image()).forEach(again::add);
      assertEquals(
          changes.delta().entries().get(0).writes().get(0).value(),
          again.image().store().get(new OverlayKey(OverlayKind.ENTITY, "x")),
          "seed " + seed);
    }
    assertTrue(accepted > 1_000, accepted + " accepted");
  }

  private static Term random(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 7 : 10)) {
      case 0 -> IntegerTerm.of(random.nextLong() >> random.nextInt(64));
      case 1 -> FloatTerm.of(random.nextBoolean() ? -0.0 : random.nextGaussian());
      case 2 -> BinaryTerm.utf8(text(random));
      case 3 -> Atom.of(random.nextBoolean() ? "nil" : text(random));
      case 4 -> Atom.of(random.nextBoolean() ? "$bytes" : "$tuple");
      case 5 -> {
        byte[] bytes = new byte[random.nextInt(4)];
        random.nextBytes(bytes);
        yield random.nextBoolean()
            ? BinaryTerm.wrap(bytes)
            : TupleTerm.of(Atom.of("$bytes"), BinaryTerm.wrap(bytes));
      }
      case 6 -> MapTerm.EMPTY;
      case 7 -> ListTerm.of(random(random, depth - 1), random(random, depth - 1));
      case 8 -> TupleTerm.of(random(random, depth - 1), random(random, depth - 1));
      default -> MapTerm.of(random(random, depth - 1), random(random, depth - 1));
    };
  }

  private static String text(Random random) {
    String[] texts = {"", "a", "\u00e9", "\uFFFD", "\uD83D\uDE00", "\u0000", "true", "€"};
    return texts[random.nextInt(texts.length)];
  }
}
