package dev.starling.discovery.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.AddressedEnvelope;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.DefaultAddressedEnvelope;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuery;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.handler.codec.dns.TcpDnsQueryEncoder;
import io.netty.handler.codec.dns.TcpDnsResponseDecoder;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** Asks one question on a connection of its own. Netty's resolver always begins with UDP. */
final class TcpQuery extends SimpleChannelInboundHandler<DnsResponse> {
  private final InetSocketAddress server;
  private final DnsQuestion question;
  private final Promise<AddressedEnvelope<DnsResponse, InetSocketAddress>> answer;

  private TcpQuery(EventLoop loop, InetSocketAddress server, DnsQuestion question) {
    super(false);
    this.server = server;
    this.question = question;
    this.answer = loop.newPromise();
  }

  /** Returns the response, which the caller must release. */
  static Future<AddressedEnvelope<DnsResponse, InetSocketAddress>> ask(
      EventLoop loop, InetSocketAddress server, DnsQuestion question, long timeoutMillis) {
    TcpQuery query = new TcpQuery(loop, server, question);
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(new TcpDnsQueryEncoder(), new TcpDnsResponseDecoder(), query);
                  }
                })
            .connect(server);
    connecting.addListener(connected -> {
      if (!connected.isSuccess()) {
        query.answer.tryFailure(connected.cause());
      }
    });
    Future<?> timer =
        loop.schedule(
            () -> query.fail("no response over TCP within " + timeoutMillis + " ms"),
            timeoutMillis,
            TimeUnit.MILLISECONDS);
    return query.answer.addListener(done -> {
      timer.cancel(false);
      var unused = connecting.channel().close();
    });
  }

  private void fail(String why) {
    answer.tryFailure(new IOException(why));
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    var unused =
        context.writeAndFlush(
            new DefaultDnsQuery(1)
                .setRecursionDesired(true)
                .addRecord(DnsSection.QUESTION, question));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, DnsResponse response) {
    if (!answer.trySuccess(new DefaultAddressedEnvelope<>(response, server))) {
      response.release();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail("it has closed the connection");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    answer.tryFailure(cause);
  }
}
