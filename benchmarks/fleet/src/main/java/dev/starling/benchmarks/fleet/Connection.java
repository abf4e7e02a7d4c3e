package dev.starling.benchmarks.fleet;

import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.Lane;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ImproperList;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.BundleReader;
import dev.starling.swarm.internal.wire.MessageCodec;
import dev.starling.swarm.internal.wire.MessageEncoder;
import dev.starling.swarm.internal.wire.MessageReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.zip.DataFormatException;

/** One connection of a {@link Vehicle}: Erlang's handshake, then bundles in short frames. */
final class Connection extends ByteToMessageDecoder {
  static final int CREATION = 77;

  /** The flags of Erlang's handshake, without the atom cache and fragments. */
  private static final long FLAGS = 0xd074f5fbdL;

  private static final Term REG_SEND = IntegerTerm.of(6);
  private static final Term ALIAS_SEND = IntegerTerm.of(33);

  // All connections that are open at a time share one thread.
  private static final TermDecoder TERMS = new TermDecoder(TermLimits.DEFAULT);
  private static final MessageReader READER = new MessageReader(TERMS);
  private static final MessageEncoder ENCODER = new MessageEncoder();

  private final Vehicle vehicle;
  private final Channel channel;
  private final BundleReader bundles = new BundleReader(1 << 24);
  private boolean isShaken;
  private String base = "";
  private long baseCreation;

  Connection(Vehicle vehicle, Channel channel) {
    this.vehicle = vehicle;
    this.channel = channel;
  }

  FeedMessage.Mark markOf(long round) {
    return new FeedMessage.Mark(base, baseCreation, round);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    byte[] name = vehicle.node.getBytes(StandardCharsets.US_ASCII);
    write(frame('N').writeLong(FLAGS).writeInt(CREATION).writeShort(name.length).writeBytes(name));
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    bundles.close();
    vehicle.handleClosed();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException)) {
      System.err.println(vehicle.node + ": " + cause);
    }
    var unused = channel.close();
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws TermFormatException, DataFormatException, NoSuchAlgorithmException {
    int head = hasLongHeads() ? 4 : 2;
    if (in.isReadable(head)) {
      int length =
          hasLongHeads() ? in.getInt(in.readerIndex()) : in.getUnsignedShort(in.readerIndex());
      if (in.isReadable(head + length)) {
        ByteBuf frame = in.skipBytes(head).readSlice(length);
        if (isShaken) {
          read(frame);
        } else {
          shake(frame);
        }
      }
    }
  }

  /** Over TLS, the frames of the handshake have a length of four bytes, too. */
  private boolean hasLongHeads() {
    return isShaken || channel.pipeline().get(SslHandler.class) != null;
  }

  private void shake(ByteBuf frame) throws NoSuchAlgorithmException {
    byte kind = frame.readByte();
    if (kind == 's' && frame.toString(StandardCharsets.US_ASCII).equals("alive")) {
      write(frame('s').writeBytes("true".getBytes(StandardCharsets.US_ASCII)));
    } else if (kind == 'N') {
      String secret = Base.COOKIE + frame.skipBytes(Long.BYTES).readUnsignedInt();
      baseCreation = frame.readUnsignedInt();
      base =
          frame.readCharSequence(frame.readUnsignedShort(), StandardCharsets.US_ASCII).toString();
      write(
          frame('r')
              .writeInt(1)
              .writeBytes(
                  MessageDigest.getInstance("MD5")
                      .digest(secret.getBytes(StandardCharsets.US_ASCII))));
    } else if (kind == 'a') {
      isShaken = true;
      ByteBuf hello = frame('p');
      TermEncoder.encodeExternal(control(), hello);
      TermEncoder.encodeExternal(MessageCodec.encode(vehicle.hello()), hello);
      write(hello);
      ByteBuf kept = frame('K');
      TermEncoder.encode(control(), kept);
      write(kept);
    }
  }

  /** Returns the control message that sends to the registered process of Starling. */
  private Term control() {
    return TupleTerm.of(REG_SEND, self(), Atom.of(""), MessageCodec.TAG);
  }

  private Pid self() {
    return new Pid(Atom.of(vehicle.node), 1, 0, CREATION);
  }

  private void read(ByteBuf frame) throws TermFormatException, DataFormatException {
    byte kind = frame.isReadable() ? frame.readByte() : 0;
    if (kind == 'B') {
      readBundle(ByteBufUtil.getBytes(frame));
    } else if (kind == 'p') {
      Term control = TERMS.decodeExternal(frame);
      Term term = frame.isReadable() ? TERMS.decodeExternal(frame) : control;
      if (term instanceof BinaryTerm bundle) {
        readBundle(bundle.toByteArray());
      } else if (term instanceof TupleTerm call && call.get(0).equals(Atom.of("$gen_call"))) {
        answerPing((TupleTerm) call.get(1));
      } else {
        receive(MessageCodec.decode(term));
      }
    }
  }

  /** A base pings each new node as Erlang does, until it has read the hello. */
  private void answerPing(TupleTerm caller) {
    ByteBuf answer = frame('p');
    TermEncoder.encodeExternal(
        TupleTerm.of(ALIAS_SEND, self(), ((ImproperList) caller.get(1)).tail()), answer);
    TermEncoder.encodeExternal(TupleTerm.of(caller.get(1), Atom.of("yes")), answer);
    write(answer);
  }

  private void readBundle(byte[] bundle) throws DataFormatException {
    bundles.read(
        bundle,
        new BundleReader.Messages() {
          @Override
          public void received(Lane lane, ByteBuf message) {
            try {
              receive(READER.receive(message, System.currentTimeMillis()));
            } catch (TermFormatException e) {
              throw new IllegalStateException(e);
            }
          }

          @Override
          public void lost(Lane lane) {
            throw new IllegalStateException("a message of the base is too large");
          }
        });
  }

  private void receive(MessageCodec.Decoded decoded) {
    Message message = decoded instanceof MessageCodec.Known known ? known.message() : null;
    if (message instanceof SessionMessage.Ping ping) {
      send(new SessionMessage.Pong(ping.sequence()));
    } else if (message instanceof LinkMessage.Mark mark) {
      send(new LinkMessage.Receipt(mark.number(), System.nanoTime() / 1_000_000));
    } else if (message instanceof SessionMessage.Leave) {
      var unused = channel.close();
    } else if (message instanceof FeedMessage feed) {
      vehicle.handle(this, feed);
    }
  }

  /** Sends a bundle of one piece. */
  @SuppressWarnings("EnumOrdinal") // The wire format numbers the lanes in this order.
  void send(Message message) {
    ByteBuf bytes = ENCODER.toBytes(message);
    write(
        frame('B')
            .writeByte(message.lane().ordinal())
            .writeShort(bytes.readableBytes())
            .writeBytes(bytes));
  }

  private ByteBuf frame(char kind) {
    return channel.alloc().buffer().writeZero(hasLongHeads() ? 4 : 2).writeByte(kind);
  }

  private void write(ByteBuf frame) {
    int length = frame.readableBytes();
    var unused =
        channel.writeAndFlush(
            hasLongHeads() ? frame.setInt(0, length - 4) : frame.setShort(0, length - 2));
  }
}
