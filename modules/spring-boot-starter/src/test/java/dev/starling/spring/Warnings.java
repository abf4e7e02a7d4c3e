package dev.starling.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Collects the warnings of Starling during a test, also those of tests that run beside it. */
final class Warnings extends Handler implements BeforeEachCallback, AfterEachCallback {
  private final Logger logger = Logger.getLogger("dev.starling");
  private final List<String> texts = new CopyOnWriteArrayList<>();

  List<String> with(String part) {
    return texts.stream().filter(text -> text.contains(part)).toList();
  }

  /** Waits for a warning that contains a text, and returns it. */
  String await(String part) {
    Contexts.await("a warning with " + part, () -> !with(part).isEmpty());
    return with(part).get(0);
  }

  @Override
  public void beforeEach(ExtensionContext test) {
    logger.addHandler(this);
  }

  @Override
  public void afterEach(ExtensionContext test) {
    logger.removeHandler(this);
  }

  @Override
  public void publish(LogRecord entry) {
    if (entry.getLevel().equals(Level.WARNING)) {
      texts.add(new SimpleFormatter().formatMessage(entry));
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
