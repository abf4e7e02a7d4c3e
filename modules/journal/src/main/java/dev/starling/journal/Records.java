package dev.starling.journal;

import java.io.IOException;

/** Records that can be read again and again, one at a time, without holding them in memory. */
interface Records {
  /** Receives one record at a time. */
  interface Sink {
    void accept(byte[] record) throws IOException;
  }

  void forEach(Sink sink) throws IOException;

  static Records of(Iterable<byte[]> all) {
    return sink -> {
      for (byte[] record : all) {
        sink.accept(record);
      }
    };
  }
}
