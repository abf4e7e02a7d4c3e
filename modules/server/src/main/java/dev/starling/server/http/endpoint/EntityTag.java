package dev.starling.server.http.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.api.Value;
import dev.starling.erldist.support.Sha256;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The {@code ETag} of a value, as {@code docs/reference/http.md} defines it. Nodes of all releases
 * must agree on it.
 *
 * <p>The JSON would not do: versions of Java print some floating-point numbers differently, and an
 * atom looks like text there.
 */
final class EntityTag {
  private static final int HASH_BYTES = 16;

  private EntityTag() {}

  /** Returns the tag with its quotes. */
  static String of(Value value) {
    return '"' + HexFormat.of().formatHex(Sha256.of(encode(value)), 0, HASH_BYTES) + '"';
  }

  private static byte[] encode(Value value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(value, out);
    return out.toByteArray();
  }

  private static void write(Value value, ByteArrayOutputStream out) {
    switch (value) {
      case Value.Null _ -> writeText('a', "nil", out);
      case Value.Bool bool -> writeText('a', Boolean.toString(bool.value()), out);
      case Value.Symbol atom -> writeText('a', atom.name(), out);
      case Value.Int integer -> writeText('i', integer.value().toString(), out);
      case Value.Real real ->
          writeText('f', HexFormat.of().toHexDigits(Double.doubleToLongBits(real.value())), out);
      case Value.Text text -> writeText('s', text.value(), out);
      case Value.Bytes bytes -> {
        writeHead('b', bytes.length(), out);
        out.writeBytes(bytes.toByteArray());
      }
      case Value.Sequence list -> writeElements('l', list.elements(), out);
      case Value.Tuple tuple -> writeElements('t', tuple.elements(), out);
      case Value.Dictionary map -> writeMap(map, out);
    }
  }

  private static void writeMap(Value.Dictionary map, ByteArrayOutputStream out) {
    SortedMap<byte[], Value> sorted = new TreeMap<>(Arrays::compareUnsigned);
    map.entries().forEach((key, element) -> sorted.put(encode(key), element));
    writeHead('m', sorted.size(), out);
    sorted.forEach((key, element) -> {
      out.writeBytes(key);
      write(element, out);
    });
  }

  private static void writeElements(char type, List<Value> elements, ByteArrayOutputStream out) {
    writeHead(type, elements.size(), out);
    elements.forEach(element -> write(element, out));
  }

  private static void writeText(char type, String text, ByteArrayOutputStream out) {
    byte[] bytes = text.getBytes(UTF_8);
    writeHead(type, bytes.length, out);
    out.writeBytes(bytes);
  }

  private static void writeHead(char type, int length, ByteArrayOutputStream out) {
    out.write(type);
    out.writeBytes(Integer.toString(length).getBytes(UTF_8));
    out.write(':');
  }
}
