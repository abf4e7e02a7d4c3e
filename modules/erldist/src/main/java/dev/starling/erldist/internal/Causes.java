package dev.starling.erldist.internal;

import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Describes exceptions for log lines and error messages. Many exceptions have no message, or only a
 * host or file name as their message.
 */
public final class Causes {
  private static final String SYSTEM_CALL_FAILED = "(..) failed with error(";
  private static final String END_OF_ERROR = "): ";

  private Causes() {}

  /**
   * Returns one line, never empty: the message, or the name of the class in words, such as "no
   * route to host".
   */
  public static String describe(@Nullable Throwable error) {
    if (error == null) {
      return "unknown reason";
    }
    Throwable cause = error.getCause();
    boolean wraps =
        error instanceof CompletionException
            || error instanceof ExecutionException
            || error instanceof UncheckedIOException;
    if (wraps && cause != null) {
      return describe(cause);
    }
    String line = withoutSystemCall(firstLine(error.getMessage()));
    // Netty appends the address to a message even if that is null.
    if (line.isEmpty() || line.equals("null") || line.startsWith("null: ")) {
      return cause == null || cause == error ? classNameInWords(error) : describe(cause);
    }
    boolean onlyNames =
        (error instanceof FileSystemException file && file.getReason() == null)
            || (error instanceof UnknownHostException && !line.contains(" "));
    return onlyNames ? classNameInWords(error) + ": " + line : line;
  }

  private static String firstLine(@Nullable String message) {
    return message == null ? "" : message.strip().lines().findFirst().orElse("");
  }

  /**
   * Removes the first part of messages of Netty's native transport, such as "bind(..) failed with
   * error(-98): Address already in use". Uses no regular expression, because all nodes of a swarm
   * describe a refused connection when its leader has died, most of them for the first time.
   */
  private static String withoutSystemCall(String line) {
    int call = line.indexOf(SYSTEM_CALL_FAILED);
    int end = line.indexOf(END_OF_ERROR, call + SYSTEM_CALL_FAILED.length());
    return call > 0 && end > 0 ? line.substring(end + END_OF_ERROR.length()) : line;
  }

  /** Turns {@code NoRouteToHostException} into "no route to host". */
  private static String classNameInWords(Throwable error) {
    String name = error.getClass().getSimpleName();
    if (name.isEmpty()) {
      name = error.getClass().getName();
    }
    return name.replaceFirst("(?<=.)(Exception|Error)$", "")
        .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
        .toLowerCase(Locale.ROOT);
  }
}
