package dev.starling.benchmarks.leader;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/**
 * Reads and writes keys of etcd over gRPC, as its clients do. Its Java client jetcd is not used,
 * because that needs another version of Netty than Starling.
 */
final class EtcdClient implements AutoCloseable {
  private static final MethodDescriptor<byte[], byte[]> PUT = method("Put");
  private static final MethodDescriptor<byte[], byte[]> RANGE = method("Range");
  private static final MethodDescriptor<byte[], byte[]> TXN = method("Txn");

  /** The target {@code MOD} of a comparison. */
  private static final int BY_REVISION = 2;

  private final ManagedChannel channel;

  EtcdClient(String url) {
    channel =
        Grpc.newChannelBuilder(URI.create(url).getAuthority(), InsecureChannelCredentials.create())
            .build();
  }

  private static MethodDescriptor<byte[], byte[]> method(String name) {
    return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName("etcdserverpb.KV/" + name)
        .build();
  }

  /** Returns when a majority has the value on disk. */
  void put(String key, String value) {
    var unused = call(PUT, new Protobuf().add(1, key).add(2, value));
  }

  /** Returns the number under a key; 0 if there is none. */
  long get(String key) {
    return numberOf(read(key));
  }

  void increment(String key) {
    replace(key, old -> Long.toString(numberOf(old) + 1));
  }

  /** Compare-and-swap: reads a {@code KeyValue}, and writes unless the key has changed since. */
  void replace(String key, Function<Protobuf, String> next) {
    Protobuf old;
    do {
      old = read(key);
    } while (!swap(key, old.number(3), next.apply(old)));
  }

  /** Writes if the key has a revision, which is 0 for an absent one. Returns whether it has. */
  boolean swap(String key, long revision, String value) {
    return call(TXN, addSwap(new Protobuf(), key, revision, value)).number(2) != 0;
  }

  private static Protobuf addSwap(Protobuf transaction, String key, long revision, String value) {
    return transaction
        .add(1, new Protobuf().add(2, BY_REVISION).add(3, key).add(6, revision))
        .add(2, new Protobuf().add(2, new Protobuf().add(1, key).add(2, value)));
  }

  /** Moves one between two numbers: reads both at once, and writes unless one has changed since. */
  void transfer(String from, String to) {
    Protobuf write;
    do {
      Protobuf reads = new Protobuf();
      List.of(from, to)
          .forEach(key -> reads.add(2, new Protobuf().add(1, new Protobuf().add(1, key))));
      List<Protobuf> old =
          call(TXN, reads).messages(3).stream()
              .map(answer -> Protobuf.parse(Protobuf.parse(answer.bytes(1)).bytes(2)))
              .toList();
      write =
          addSwap(
              new Protobuf(), from, old.get(0).number(3), Long.toString(numberOf(old.get(0)) - 1));
      addSwap(write, to, old.get(1).number(3), Long.toString(numberOf(old.get(1)) + 1));
    } while (call(TXN, write).number(2) == 0);
  }

  /** Returns how many entries a linearizable read of a folder gives. Its name ends with a slash. */
  int list(String folder) {
    String end = folder.substring(0, folder.length() - 1) + (char) ('/' + 1);
    return call(RANGE, new Protobuf().add(1, folder).add(2, end)).messages(2).size();
  }

  /** Returns a {@code KeyValue}, which is empty for an absent key. */
  private Protobuf read(String key) {
    return Protobuf.parse(call(RANGE, new Protobuf().add(1, key)).bytes(2));
  }

  private static long numberOf(Protobuf entry) {
    String text = new String(entry.bytes(5), StandardCharsets.UTF_8);
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }

  private Protobuf call(MethodDescriptor<byte[], byte[]> method, Protobuf request) {
    return Protobuf.parse(
        ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request.toBytes()));
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      try {
        return message.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
