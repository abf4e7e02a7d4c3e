package dev.starling.swarm.internal.wire;

import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The format of the messages that {@code docs/internals/protocols/labels.md} describes. */
final class LabelCodec {
  private static final String RECORDS = "records";
  private static final String LABELS = "labels";

  /** In the lane of the overlay, so that a new node gets the first message before any data. */
  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              LabelMessage.Records.class,
              LABELS,
              (message, out) -> {
                out.put(
                    RECORDS,
                    new ListTerm(message.records().stream().map(LabelCodec::encode).toList()));
                out.put("members", message.members());
              },
              LabelCodec::records),
          MessageType.of(
              LabelMessage.Change.class,
              "labels_change",
              LabelCodec::encodeChange,
              LabelCodec::change),
          MessageType.of(
              LabelMessage.Missing.class,
              "labels_missing",
              (missing, out) -> out.put("node", missing.node()),
              in -> new LabelMessage.Missing(in.text("node"))),
          MessageType.of(
              LabelMessage.Follow.class,
              "labels_follow",
              (follow, out) -> out.put("known", ViewCodec.pack(follow.known())),
              in -> new LabelMessage.Follow(ViewCodec.unpack("known", in.get("known")))),
          MessageType.of(
              LabelMessage.Unfollow.class,
              "labels_unfollow",
              (unfollow, out) -> {},
              in -> new LabelMessage.Unfollow()));

  private LabelCodec() {}

  static Term encode(LabelRecord record) {
    List<Term> labels = new ArrayList<>();
    for (LabelKind kind : LabelKind.values()) {
      for (Map.Entry<String, String> label : record.of(kind).entrySet()) {
        labels.add(
            TupleTerm.of(
                FieldWriter.atom(kind),
                BinaryTerm.utf8(label.getKey()),
                BinaryTerm.utf8(label.getValue())));
      }
    }
    return TupleTerm.of(
        BinaryTerm.utf8(record.node()),
        IntegerTerm.of(record.creation()),
        IntegerTerm.of(record.version()),
        new ListTerm(labels));
  }

  private static LabelMessage.Records records(FieldReader in) throws FieldException {
    List<LabelRecord> records = new ArrayList<>();
    for (Term element : in.list(RECORDS)) {
      records.add(record(element));
    }
    return new LabelMessage.Records(records, in.integer("members"));
  }

  private static void encodeChange(LabelMessage.Change change, FieldWriter out) {
    List<Term> removed = new ArrayList<>();
    for (LabelMessage.Change.Name label : change.removed()) {
      removed.add(TupleTerm.of(FieldWriter.atom(label.kind()), BinaryTerm.utf8(label.name())));
    }
    out.put("record", encode(change.changed()));
    out.put("removed", new ListTerm(removed));
    out.put("hash", change.hash());
  }

  private static LabelMessage.Change change(FieldReader in) throws FieldException {
    List<LabelMessage.Change.Name> removed = new ArrayList<>();
    for (Term element : in.list("removed")) {
      TupleTerm label = FieldReader.tuple("removed", element, 2);
      for (LabelKind kind : LabelKind.values()) {
        if (FieldWriter.atom(kind).equals(label.get(0))) {
          removed.add(new LabelMessage.Change.Name(kind, FieldReader.text("name", label.get(1))));
        }
      }
    }
    return new LabelMessage.Change(
        record(FieldReader.tuple("record", in.get("record"), 4)), removed, in.integer("hash"));
  }

  static LabelRecord record(Term term) throws FieldException {
    TupleTerm tuple = FieldReader.tuple(RECORDS, term, 4);
    return new LabelRecord(
        FieldReader.text("node", tuple.get(0)),
        FieldReader.integer("creation", tuple.get(1)),
        FieldReader.integer("version", tuple.get(2)),
        labels(tuple.get(3)));
  }

  /** Ignores the kinds of later releases. */
  private static Map<LabelKind, SortedMap<String, String>> labels(Term list) throws FieldException {
    Map<LabelKind, SortedMap<String, String>> labels = new EnumMap<>(LabelKind.class);
    for (Term element : FieldReader.list(LABELS, list)) {
      TupleTerm label = FieldReader.tuple(LABELS, element, 3);
      for (LabelKind kind : LabelKind.values()) {
        if (FieldWriter.atom(kind).equals(label.get(0))) {
          labels
              .computeIfAbsent(kind, absent -> new TreeMap<>())
              .put(
                  FieldReader.text("name", label.get(1), LabelKind.MAX_NAME_BYTES),
                  FieldReader.text("value", label.get(2), LabelKind.MAX_VALUE_BYTES));
        }
      }
    }
    return labels;
  }
}
