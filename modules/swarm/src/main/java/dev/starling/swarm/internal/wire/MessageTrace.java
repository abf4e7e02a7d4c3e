package dev.starling.swarm.internal.wire;

import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.MessageTap;
import java.lang.System.Logger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Logs the messages of one connection while its {@link TraceSwitch} is on. A line has only the kind
 * and size of a message, because any field may hold data of a user. Not thread-safe.
 */
public final class MessageTrace implements MessageTap {
  private final String self;
  private final String peer;
  private final Function<String, Logger> loggers;
  private final TraceSwitch setting;

  /** Null while the trace is off. */
  private @Nullable Logger log;

  /**
   * Creates the trace of a new connection.
   *
   * @param loggers returns the logger of a name; on an event loop, one that does not block
   */
  public MessageTrace(String self, String peer, Function<String, Logger> loggers) {
    this.self = self;
    this.peer = peer;
    this.loggers = loggers;
    this.setting = TraceSwitch.of(peer);
    readSetting();
  }

  private void readSetting() {
    String name = setting.enabledLogger();
    log = name == null ? null : loggers.apply(name);
  }

  @Override
  public void sent(Message message) {
    // An operator can change the level while the connection lasts. Reading it for each message
    // would slow down all programs, and each end sends one of these in every ping interval.
    if (message instanceof SessionMessage.Ping || message instanceof SessionMessage.Pong) {
      readSetting();
    }
    if (log != null) {
      write(log, "sends", message, "to");
    }
  }

  @Override
  public void received(Message message) {
    if (log != null) {
      write(log, "receives", message, "from");
    }
  }

  private void write(Logger logger, String verb, Message message, String direction) {
    String kind = MessageTypes.of(message).kind().name();
    logger.log(
        Logger.Level.DEBUG,
        "{0}: {1} {2} {3} {4}, {5}",
        self,
        verb,
        kind,
        direction,
        peer,
        size(message));
  }

  private static String size(Message message) {
    try {
      return new MessageEncoder().toBytes(message).readableBytes() + " bytes";
    } catch (RuntimeException e) {
      // A peer may send what this node would never write. The trace must not lose that message.
      return "size unknown";
    }
  }
}
