package dev.starling.server.http;

import dev.starling.server.http.transport.HttpListener;
import dev.starling.testkit.support.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects the log lines of all HTTP listeners until it is closed. */
public final class ListenerLog extends Handler implements AutoCloseable {
  private final Logger logger = Logger.getLogger(HttpListener.class.getName());
  private final List<String> lines = new CopyOnWriteArrayList<>();

  public ListenerLog() {
    logger.addHandler(this);
  }

  public void await(String line) throws Exception {
    Await.until("the log contains \"" + line + "\"", () -> lines.contains(line));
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
