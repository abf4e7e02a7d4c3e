package dev.starling.benchmarks.leader;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A message of Protocol Buffers whose fields are integers or bytes. Only the latter can repeat. */
final class Protobuf {
  private static final int WITH_LENGTH = 2;

  private final Map<Integer, Long> numbers = new TreeMap<>();
  private final Map<Integer, List<byte[]>> bytes = new TreeMap<>();

  static Protobuf parse(byte[] encoded) {
    Protobuf message = new Protobuf();
    for (ByteBuffer in = ByteBuffer.wrap(encoded); in.hasRemaining(); ) {
      int tag = (int) readVarint(in);
      long number = readVarint(in);
      if ((tag & 7) == WITH_LENGTH) {
        byte[] content = new byte[(int) number];
        in.get(content);
        message.add(tag >> 3, content);
      } else {
        message.numbers.put(tag >> 3, number);
      }
    }
    return message;
  }

  Protobuf add(int field, long number) {
    numbers.put(field, number);
    return this;
  }

  Protobuf add(int field, String text) {
    return add(field, text.getBytes(StandardCharsets.UTF_8));
  }

  Protobuf add(int field, Protobuf message) {
    return add(field, message.toBytes());
  }

  private Protobuf add(int field, byte[] content) {
    bytes.computeIfAbsent(field, _ -> new ArrayList<>(1)).add(content);
    return this;
  }

  long number(int field) {
    return numbers.getOrDefault(field, 0L);
  }

  byte[] bytes(int field) {
    return bytes.getOrDefault(field, List.of(new byte[0])).getFirst();
  }

  List<Protobuf> messages(int field) {
    return bytes.getOrDefault(field, List.of()).stream().map(Protobuf::parse).toList();
  }

  byte[] toBytes() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    numbers.forEach((field, number) -> {
      writeVarint(out, field << 3);
      writeVarint(out, number);
    });
    bytes.forEach((field, contents) -> {
      for (byte[] content : contents) {
        writeVarint(out, (field << 3) | WITH_LENGTH);
        writeVarint(out, content.length);
        out.writeBytes(content);
      }
    });
    return out.toByteArray();
  }

  private static long readVarint(ByteBuffer in) {
    byte low = in.get();
    return low >= 0 ? low : (low & 0x7f) | (readVarint(in) << 7);
  }

  private static void writeVarint(ByteArrayOutputStream out, long number) {
    long rest = number;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out.write((int) (rest & 0x7f) | 0x80);
    }
    out.write((int) rest);
  }
}
