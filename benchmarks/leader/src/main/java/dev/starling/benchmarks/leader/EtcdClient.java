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

  /** Adds one by compare-and-swap: reads, and writes unless the key has changed since. */
  void increment(String key) {
    Protobuf old;
    do {
      old = read(key);
    } while (!swap(key, old.number(3), Long.toString(numberOf(old) + 1)));
  }

  /** Writes if the key has a revision, which is 0 for an absent one. Returns whether it has. */
  boolean swap(String key, long revision, String value) {
    Protobuf unchanged = new Protobuf().add(2, BY_REVISION).add(3, key).add(6, revision);
    Protobuf put = new Protobuf().add(2, new Protobuf().add(1, key).add(2, value));
    return call(TXN, new Protobuf().add(1, unchanged).add(2, put)).number(2) != 0;
  }

  /** Returns a {@code KeyValue}, which is empty for an absent key. */
  private Protobuf read(String key) {
    return Protobuf.parse(call(RANGE, new Protobuf().add(1, key)).bytes(2));
  }

  private static long numberOf(Protobuf entry) {
    return Long.parseLong("0" + new String(entry.bytes(5), StandardCharsets.UTF_8));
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
