package dev.starling.core.api;

import dev.starling.core.mapping.Tagged;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides on the tag of a record where nothing declares its sealed interface. */
final class Tagging {
  /** The answer depends only on the class, since a record's map has a key for each component. */
  private static final ClassValue<Boolean> NEEDS_TAG =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> record) {
          return isAmbiguous(record, null);
        }
      };

  private Tagging() {}

  /** Converts an object as {@link Tagged} describes. */
  static Value write(Tagged request) {
    Object object = request.object();
    JavaType declared =
        request.declared() == Object.class ? JavaType.ANY : JavaType.of(request.declared());
    if (declared.kind == JavaType.Kind.SEALED) {
      return writeSubtype(object, declared);
    }
    Value value = ValueWriter.TAGGING.write(object, declared, null, 0);
    return request.addedKey() != null
            && object instanceof Record
            && !(object instanceof Value)
            && value instanceof Value.Dictionary map
            && !map.entries().containsKey(SealedTypes.TAG)
            && isAmbiguous(object.getClass(), Value.of(request.addedKey()))
        ? SealedTypes.withTag(map, object.getClass())
        : value;
  }

  /** Tags as the codec of the interface does, unless that makes the value unreadable. */
  private static Value writeSubtype(@Nullable Object object, JavaType declared) {
    try {
      Value value = ValueWriter.TAGGING.write(object, declared, null, 0);
      if (SealedTypes.find(SealedTypes.leaves(declared), value) != null) {
        return value;
      }
    } catch (ValueException e) {
      // Another subtype may be the cause, if its module gives no access to it.
    }
    return ValueWriter.TAGGING.write(object, JavaType.ANY, null, 0);
  }

  /** Returns whether a reader may need the tag to find a record among the subtypes. */
  static boolean needsTag(Record record) {
    return NEEDS_TAG.get(record.getClass());
  }

  private static boolean isAmbiguous(Class<?> record, @Nullable Value addedKey) {
    List<Class<?>> interfaces = interfacesOf(record);
    RecordType type = RecordType.of(record);
    if (interfaces.isEmpty() || type.struct != null) {
      return false;
    }
    List<Value> keys = new ArrayList<>();
    type.components().forEach(component -> keys.add(component.key()));
    if (addedKey != null && !keys.contains(addedKey)) {
      keys.add(addedKey);
    }
    Value.Dictionary plain = Value.map(keys, Collections.nCopies(keys.size(), Value.NULL));
    boolean helps = false;
    for (Class<?> parent : interfaces) {
      boolean without = isReadAs(record, parent, plain);
      boolean with = isReadAs(record, parent, SealedTypes.withTag(plain, record));
      if (without && !with) {
        return false; // Another subtype has the same simple name.
      }
      helps |=
          with && (!without || fitsOthers(parent, plain) || SealedTypes.requiresNothing(record));
    }
    return helps;
  }

  /** A reader that lacks the record of such a map would take it for another one. */
  private static boolean fitsOthers(Class<?> parent, Value map) {
    try {
      return SealedTypes.fitting(SealedTypes.leaves(JavaType.of(parent)), map).size() > 1;
    } catch (ValueException | TypeNotPresentException | LinkageError e) {
      return true; // A subtype that is out of this program's reach may fit.
    }
  }

  private static boolean isReadAs(Class<?> record, Class<?> parent, Value value) {
    try {
      JavaType found = SealedTypes.find(SealedTypes.leaves(JavaType.of(parent)), value);
      return found != null && found.raw == record;
    } catch (ValueException | TypeNotPresentException | LinkageError e) {
      // Another subtype is out of this program's reach, so nothing can be said against this map.
      return true;
    }
  }

  /** Returns the sealed interfaces that have a class among their leaves. */
  private static List<Class<?>> interfacesOf(Class<?> subtype) {
    List<Class<?>> found = new ArrayList<>();
    for (Class<?> parent : subtype.getInterfaces()) {
      if (parent.isSealed()) {
        found.add(parent);
        found.addAll(interfacesOf(parent));
      }
    }
    return found;
  }

  /**
   * Returns the tag to keep for a record: its own, if {@code tag} names another of its subtypes.
   */
  static Value retag(Value tag, Record record) {
    String name = ScalarType.textOf(tag);
    String own = record.getClass().getSimpleName();
    boolean namesOther =
        !own.equals(name)
            && interfacesOf(record.getClass()).stream()
                .flatMap(parent -> SealedTypes.leaves(JavaType.of(parent)).stream())
                .anyMatch(leaf -> leaf.raw.getSimpleName().equals(name));
    return namesOther ? Value.of(own) : tag;
  }
}
