package dev.starling.erldist.connection;

import dev.starling.erldist.endpoint.DistEndpoint;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects log lines until it is closed. */
public final class EndpointLog extends Handler implements AutoCloseable {
  private final Logger logger;
  private final List<String> lines = new CopyOnWriteArrayList<>();

  /** Collects the lines of all endpoints. */
  public EndpointLog() {
    this(DistEndpoint.LOGGER_NAME);
  }

  EndpointLog(String name) {
    logger = Logger.getLogger(name);
    logger.addHandler(this);
  }

  public List<String> lines() {
    return lines;
  }

  /** Waits for a line that contains {@code text}. */
  public void await(String text) {
    Await.until(
        "the log contains \"" + text + "\"",
        () -> lines.stream().anyMatch(line -> line.contains(text)));
  }

  @Override
  public void publish(LogRecord line) {
    lines.add(line.getMessage());
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
  }
}
