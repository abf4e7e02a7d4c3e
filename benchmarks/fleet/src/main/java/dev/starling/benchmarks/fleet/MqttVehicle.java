package dev.starling.benchmarks.fleet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A vehicle for a broker: MQTT 3.1.1, with a lasting session and a retained position at QoS 1. It
 * has no further keys, because each save of the broker would write them all.
 */
final class MqttVehicle implements Device {
  private static final int CONNECT = 0x10;
  private static final int CONNACK = 0x20;
  private static final int PUBLISH_RETAINED = 0x33;
  private static final int PUBACK = 0x40;
  private static final int SUBSCRIBE = 0x82;
  private static final int PINGREQ = 0xc0;

  private final String name;
  private @Nullable Channel accepted;
  private int published;
  private int unconfirmed;

  MqttVehicle(int index) {
    this.name = "truck" + index;
  }

  @Override
  public void attach(ChannelPipeline pipeline) {
    // All packets are shorter than 128 bytes, so their length takes one byte.
    pipeline.addLast(
        new LengthFieldBasedFrameDecoder(129, 1, 1),
        new SimpleChannelInboundHandler<ByteBuf>() {
          @Override
          public void channelActive(ChannelHandlerContext context) {
            send(
                context.channel(),
                CONNECT,
                text("MQTT")
                    .writeByte(4)
                    .writeByte(0)
                    .writeShort((int) (2 * Devices.PING_INTERVAL.toSeconds()))
                    .writeBytes(text(name)));
          }

          @Override
          public void channelInactive(ChannelHandlerContext context) {
            accepted = null;
          }

          @Override
          public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
          }

          @Override
          protected void channelRead0(ChannelHandlerContext context, ByteBuf packet) {
            int type = packet.readUnsignedByte();
            if (type == CONNACK) {
              begin(context.channel());
            } else if (type == PUBACK) {
              unconfirmed--;
            }
          }
        });
  }

  private void begin(Channel channel) {
    accepted = channel;
    unconfirmed = 0;
    send(
        channel,
        SUBSCRIBE,
        Unpooled.buffer().writeShort(0xffff).writeBytes(text("news")).writeByte(1));
    move();
  }

  @Override
  public void ping() {
    send(accepted, PINGREQ, Unpooled.EMPTY_BUFFER);
  }

  @Override
  public void move() {
    publish("entities/" + name, Vehicle.Position.of(published).toString());
  }

  @Override
  public boolean isConfirmed() {
    return accepted != null && unconfirmed == 0;
  }

  private void publish(String topic, String value) {
    unconfirmed++;
    send(
        accepted,
        PUBLISH_RETAINED,
        text(topic)
            .writeShort(1 + published++ % 60_000)
            .writeBytes(value.getBytes(StandardCharsets.US_ASCII)));
  }

  private static ByteBuf text(String text) {
    return Unpooled.buffer()
        .writeShort(text.length())
        .writeBytes(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static void send(@Nullable Channel channel, int type, ByteBuf body) {
    if (channel != null) {
      var unused =
          channel.writeAndFlush(
              Unpooled.buffer().writeByte(type).writeByte(body.readableBytes()).writeBytes(body));
    }
  }
}
