package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** One bare connection. A frame has a kind, its size and an id. */
final class TcpNode implements Node {
  static final int PORT = 7000;
  static final int DOWNLOAD_PORT = 7001;

  private static final int HEADER_BYTES = 8;
  private static final short DATA = 0;
  private static final short CRITICAL = 1;
  private static final short CONFIRMATION = 2;
  private static final short NOTE = 3;
  private static final short CALL = 4;
  private static final short RESULT = 5;

  private interface Step {
    void run() throws IOException;
  }

  private final Host host;
  private final int port;
  private final Notes notes = new Notes();

  /** Fair, so that a critical message waits only for the block that is being written. */
  private final Lock writing = new ReentrantLock(true);

  private volatile Socket socket = new Socket();

  TcpNode(Host host, int port) {
    this.host = host;
    this.port = port;
  }

  @Override
  public void open(List<String> arguments) throws IOException, InterruptedException {
    socket = new Socket();
    if (host == Host.BASE) {
      try (ServerSocket server = new ServerSocket(port)) {
        socket = server.accept();
      }
    }
    while (!socket.isConnected()) {
      try {
        socket = new Socket(Host.BASE.address(), port);
      } catch (ConnectException e) {
        Thread.sleep(100);
      }
    }
    socket.setTcpNoDelay(true);
    socket.setSoLinger(true, 0); // What a row leaves behind must not load the next one.
    DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    repeatWhileOpen(() -> read(in));
  }

  private void repeatWhileOpen(Step step) {
    Socket own = socket;
    Runnable loop =
        () -> {
          try {
            while (!own.isClosed()) {
              step.run();
            }
          } catch (IOException e) {
            System.err.println("the connection has ended: " + e);
          }
        };
    new Thread(loop).start();
  }

  private void read(DataInputStream in) throws IOException {
    short kind = in.readShort();
    byte[] body = new byte[in.readUnsignedShort()];
    int id = in.readInt();
    in.readFully(body);
    switch (kind) {
      case DATA -> Node.say("received", 0);
      case CRITICAL -> write(CONFIRMATION, id, new byte[0]);
      case CONFIRMATION -> Node.say("confirmed-" + id, 0);
      case NOTE -> notes.receive(body);
      case CALL -> write(RESULT, id, body);
      case RESULT -> Node.say("returned-" + id, 0);
      default -> throw new IllegalStateException("a frame of the kind " + kind);
    }
  }

  @Override
  public void critical(int id) throws IOException {
    write(CRITICAL, id, Node.random(CRITICAL_BYTES));
  }

  @Override
  public void data() {
    try {
      write(DATA, 0, Node.random(DATA_BYTES));
    } catch (IOException e) {
      System.err.println("a block has outlasted its connection: " + e);
    }
  }

  @Override
  public long other(String command, List<String> arguments) throws IOException {
    switch (command) {
      case "notes" -> Notes.send(arguments, (priority, note) -> write(NOTE, 0, note));
      case "flood" -> repeatWhileOpen(() -> write(NOTE, 0, Notes.filler(DATA_BYTES)));
      case "call" -> write(CALL, Integer.parseInt(arguments.get(0)), new byte[0]);
      case "close" -> socket.close();
      case "noted" -> {
        return notes.receivedBytes();
      }
      default -> throw new IllegalArgumentException(command);
    }
    return 0;
  }

  private void write(short kind, int id, byte[] body) throws IOException {
    byte[] frame = new byte[HEADER_BYTES + body.length];
    ByteBuffer.wrap(frame).putShort(kind).putShort((short) body.length).putInt(id).put(body);
    writing.lock();
    try {
      socket.getOutputStream().write(frame);
    } finally {
      writing.unlock();
    }
  }
}
