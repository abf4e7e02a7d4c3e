package dev.starling.core.restricted;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.store.GapNotes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The hidden entries of this package. They share the prefix of the notes of gaps, which no
 * interface lists or counts. Each value is {@code #{1 => Fields}}, where 1 is the version of the
 * format.
 */
public enum Notes {
  /** On bases: the last round of a process. */
  ROUND('r'),
  /** On bases: the changes of others that a process has fed to leaves. */
  SEEN('s'),
  /** On bases: the numbers of a leaf's writes that are applied. */
  APPLIED('a'),
  /** On bases: when the shared data began. */
  BEGAN('b'),
  /** On bases: when a base has started empty, while that matters. */
  EMPTY('e'),
  /** On the leaf: says that the store is no replica. */
  FORMAT('F'),
  GRANTS('G'),
  /** On the leaf: its marks. The parts of this note hold the round of each key. */
  MARKS('M'),
  /** On the leaf: how far an unfinished comparison has come. */
  COMPARED('C'),
  /** On the leaf: a write that no base has confirmed. */
  UNCONFIRMED('U');

  private static final Value VERSION = Value.of(1);

  private final String prefix;

  Notes(char letter) {
    this.prefix = GapNotes.PREFIX + '\u001f' + letter;
  }

  public OverlayKey key() {
    return new OverlayKey(OverlayKind.ANNOTATION, prefix);
  }

  /** A subject may be as long as an id, so the id has only its hash. */
  public OverlayKey key(String subject) {
    return new OverlayKey(
        OverlayKind.ANNOTATION,
        prefix + UUID.nameUUIDFromBytes(subject.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns a further note of this kind, with a short name. */
  public OverlayKey part(String name) {
    return new OverlayKey(OverlayKind.ANNOTATION, prefix + name);
  }

  /** Returns the note of this kind with the subject of another note. */
  public OverlayKey beside(OverlayKey other) {
    return new OverlayKey(OverlayKind.ANNOTATION, prefix + other.id().substring(prefix.length()));
  }

  public boolean includes(OverlayKey key) {
    return key.kind() == OverlayKind.ANNOTATION && key.id().startsWith(prefix);
  }

  public static boolean isOfLeaf(OverlayKey key) {
    return FORMAT.includes(key)
        || GRANTS.includes(key)
        || MARKS.includes(key)
        || COMPARED.includes(key)
        || UNCONFIRMED.includes(key);
  }

  public static Item item(OverlayKey key, long stamp, List<Value> fields) {
    return new Item(
        key, stamp, Value.map(List.of(VERSION), List.of(new Value.Sequence(fields))), 0, null);
  }

  /** Any member can write any entry, so the readers return neutral values for other forms. */
  public static List<Value> fields(Value.@Nullable Dictionary note) {
    return elements(note == null ? null : note.entries().get(VERSION));
  }

  public static List<Value> elements(@Nullable Value value) {
    return value instanceof Value.Sequence list ? list.elements() : List.of();
  }

  public static long number(List<Value> fields, int index) {
    return index < fields.size() && fields.get(index) instanceof Value.Int number
        ? number.value().longValue()
        : 0;
  }

  public static String text(List<Value> fields, int index) {
    return index < fields.size() && fields.get(index) instanceof Value.Text text
        ? text.value()
        : "";
  }
}
