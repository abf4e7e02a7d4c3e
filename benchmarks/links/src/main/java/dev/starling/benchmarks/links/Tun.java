package dev.starling.benchmarks.links;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/** A network device of 64-bit Linux whose IP packets this process reads and writes. */
final class Tun {
  private static final int READ_WRITE_CLOSE_ON_EXEC = 0x80002;
  private static final long SET_INTERFACE = 0x400454caL;
  private static final short IP_WITHOUT_PREFIX = 0x1001;
  private static final int NAME_BYTES = 16;
  private static final int REQUEST_BYTES = 40;
  private static final Libc LIBC = Native.load("c", Libc.class);

  interface Libc extends Library {
    int open(String path, int flags) throws LastErrorException;

    int ioctl(int file, long request, byte[] argument) throws LastErrorException;

    long read(int file, byte[] buffer, long size);

    long write(int file, byte[] buffer, long size);

    int close(int file);
  }

  private final int file = LIBC.open("/dev/net/tun", READ_WRITE_CLOSE_ON_EXEC);
  private boolean closed;

  Tun(String name) {
    ByteBuffer request = ByteBuffer.allocate(REQUEST_BYTES).order(ByteOrder.nativeOrder());
    request.put(name.getBytes(StandardCharsets.US_ASCII)).putShort(NAME_BYTES, IP_WITHOUT_PREFIX);
    byte[] bytes = new byte[REQUEST_BYTES];
    request.get(0, bytes);
    LIBC.ioctl(file, SET_INTERFACE, bytes);
  }

  /** Passes on each packet that is sent through the device, until that ends with its namespace. */
  void readAll(Consumer<byte[]> packets) {
    byte[] buffer = new byte[Profile.PACKET_BYTES];
    for (long size; (size = LIBC.read(file, buffer, buffer.length)) > 0; ) {
      packets.accept(Arrays.copyOf(buffer, (int) size));
    }
    synchronized (this) {
      closed = true;
      LIBC.close(file);
    }
  }

  synchronized void write(byte[] packet) {
    if (!closed) {
      LIBC.write(file, packet, packet.length);
    }
  }
}
