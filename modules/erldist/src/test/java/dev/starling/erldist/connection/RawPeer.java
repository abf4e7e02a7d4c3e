package dev.starling.erldist.connection;

import dev.starling.erldist.connection.frame.WireFrames;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** A socket on which a test speaks the protocol with blocking reads and writes. */
public final class RawPeer implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final long FLAGS = 0xd07df7fbdL;
  private static final int CHALLENGE = 0x0a0b0c0d;
  private static final String COOKIE = "biscuit";

  private final Socket socket;
  private final DataInputStream in;
  private final OutputStream out;

  RawPeer(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    this.socket = socket;
    this.in = new DataInputStream(socket.getInputStream());
    this.out = socket.getOutputStream();
  }

  public static RawPeer dial(TestNode node) throws IOException {
    return new RawPeer(new Socket("127.0.0.1", node.endpoint.port()));
  }

  public static RawPeer accept(ServerSocket listener) throws IOException {
    listener.setSoTimeout(TIMEOUT_MILLIS);
    return new RawPeer(listener.accept());
  }

  /** Dials and completes the handshake. */
  public static RawPeer connect(TestNode node, String name) throws IOException {
    RawPeer peer = dial(node).sendName(name, 1);
    peer.expectStatus("ok");
    return peer.finishDialing();
  }

  public RawPeer sendName(String name, int creation) throws IOException {
    byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
    return sendMessage(
        ByteBuffer.allocate(15 + bytes.length)
            .put((byte) 'N')
            .putLong(FLAGS)
            .putInt(creation)
            .putShort((short) bytes.length)
            .put(bytes));
  }

  public RawPeer sendStatus(String status) throws IOException {
    return sendMessage(
        ByteBuffer.wrap(("s" + status).getBytes(StandardCharsets.US_ASCII))
            .position(1 + status.length()));
  }

  public void expectStatus(String status) throws IOException {
    String message = new String(readMessage().array(), StandardCharsets.US_ASCII);
    if (!message.equals("s" + status)) {
      throw new AssertionError("expected status " + status + ", got " + message);
    }
  }

  /** Completes the handshake as the dialing side, from the challenge to the acknowledgement. */
  RawPeer finishDialing() throws IOException {
    int challenge = readMessage().getInt(9);
    sendReply(challenge, COOKIE);
    byte[] ack = readMessage().array();
    byte[] proof = new byte[16];
    System.arraycopy(ack, 1, proof, 0, 16);
    if (ack[0] != 'a' || !MessageDigest.isEqual(proof, digest(CHALLENGE, COOKIE))) {
      throw new AssertionError("no acknowledgement: " + HexFormat.of().formatHex(ack));
    }
    return this;
  }

  void sendReply(int challenge, String cookie) throws IOException {
    sendMessage(
        ByteBuffer.allocate(21).put((byte) 'r').putInt(CHALLENGE).put(digest(challenge, cookie)));
  }

  /** Reads the challenge of a handshake that this peer started. */
  int readChallenge() throws IOException {
    return readMessage().getInt(9);
  }

  /** Completes the handshake as the accepting side, after the status. */
  public RawPeer finishAccepting(String name) throws IOException {
    sendChallenge(name, CHALLENGE);
    ByteBuffer reply = readMessage();
    return sendMessage(
        ByteBuffer.allocate(17).put((byte) 'a').put(digest(reply.getInt(1), COOKIE)));
  }

  RawPeer sendChallenge(String name, int challenge) throws IOException {
    byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
    return sendMessage(
        ByteBuffer.allocate(19 + bytes.length)
            .put((byte) 'N')
            .putLong(FLAGS)
            .putInt(challenge)
            .putInt(1)
            .putShort((short) bytes.length)
            .put(bytes));
  }

  /** Reads the node name from the first message of a dialing node. */
  public String readName() throws IOException {
    ByteBuffer message = readMessage();
    return new String(message.array(), 15, message.getShort(13), StandardCharsets.US_ASCII);
  }

  public RawPeer sendHex(String bytes) throws IOException {
    out.write(HexFormat.of().parseHex(bytes.replace(" ", "")));
    return this;
  }

  /** Returns the following data as messages. */
  public WireFrames frames() {
    return new WireFrames(in);
  }

  byte[] readBytes(int count) throws IOException {
    return in.readNBytes(count);
  }

  /** Reads until the other side closes or resets the connection. */
  public void expectClosed() throws IOException {
    try {
      in.skipNBytes(Long.MAX_VALUE);
    } catch (EOFException | SocketException e) {
      return;
    }
  }

  /** Closes the connection with a reset. */
  void reset() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  /** Sends the bytes before the position, with their length. */
  RawPeer sendMessage(ByteBuffer message) throws IOException {
    out.write(
        ByteBuffer.allocate(2 + message.position())
            .putShort((short) message.position())
            .put(message.flip())
            .array());
    return this;
  }

  ByteBuffer readMessage() throws IOException {
    byte[] message = new byte[in.readUnsignedShort()];
    in.readFully(message);
    return ByteBuffer.wrap(message);
  }

  private static byte[] digest(int challenge, String cookie) {
    try {
      String text = cookie + Integer.toUnsignedString(challenge);
      return MessageDigest.getInstance("MD5").digest(text.getBytes(StandardCharsets.US_ASCII));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
