package dev.starling.benchmarks.leader;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Puts keys into etcd over gRPC, as its clients do. Its Java client jetcd is not used, because that
 * needs another version of Netty than Starling.
 */
final class EtcdClient implements AutoCloseable {
  private static final MethodDescriptor<byte[], byte[]> PUT =
      MethodDescriptor.newBuilder(new Bytes(), new Bytes())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("etcdserverpb.KV/Put")
          .build();

  private final ManagedChannel channel;

  EtcdClient(String url) {
    channel =
        Grpc.newChannelBuilder(URI.create(url).getAuthority(), InsecureChannelCredentials.create())
            .build();
  }

  /** Returns when a majority has the value on disk. Both texts must be below 128 bytes. */
  void put(String key, String value) {
    // In Protocol Buffers, each of the fields 1 and 2 is its tag, its length and its bytes.
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    int field = 0;
    for (String text : List.of(key, value)) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      request.write(++field << 3 | 2);
      request.write(bytes.length);
      request.writeBytes(bytes);
    }
    ClientCalls.blockingUnaryCall(channel, PUT, CallOptions.DEFAULT, request.toByteArray());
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
