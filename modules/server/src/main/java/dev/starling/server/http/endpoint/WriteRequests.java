package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Value;
import dev.starling.core.mapping.RecordForm;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.ValueMemory;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.json.JsonValueReader;
import dev.starling.server.json.ValueJsonException;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.TopicException;
import dev.starling.swarm.internal.host.NotGrantedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads request bodies, and maps errors of overlay writes to HTTP errors. */
final class WriteRequests {
  private static final JsonValueReader READER = new JsonValueReader(OverlayLimits.DEFAULT);

  /** Writes take milliseconds, unless the disk hangs. */
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  /** From here on, parsing a floating-point number may have rounded it to another integer. */
  private static final double FIRST_INEXACT = 0x1p53;

  private WriteRequests() {}

  /**
   * Reads the body as an object with any fields.
   *
   * @throws ApiError if the body is not a valid object
   */
  static Value.Dictionary body(Exchange exchange) {
    return read(exchange, READER, values -> {}, READER::readMap);
  }

  /**
   * Reads the body as an object with these fields, and tells the client about others.
   *
   * @throws ApiError if the body is not a valid object
   */
  static Value.Dictionary fields(Exchange exchange, String... names) {
    return fields(exchange, READER, names);
  }

  /** Same as {@link #fields(Exchange, String...)}, with the limits of {@code reader}. */
  static Value.Dictionary fields(Exchange exchange, JsonValueReader reader, String... names) {
    return fields(exchange, reader, values -> {}, names);
  }

  /** Same, with a check of the number of values and keys that have arrived. */
  static Value.Dictionary fields(
      Exchange exchange, JsonValueReader reader, IntConsumer checkValues, String... names) {
    Value.Dictionary body = read(exchange, reader, checkValues, reader::readMap);
    ignoreOtherFields(exchange, body, List.of(names));
    return body;
  }

  private static void ignoreOtherFields(
      Exchange exchange, Value.Dictionary body, List<String> accepted) {
    body.entries()
        .forEach((key, value) -> {
          String name = key instanceof Value.Text text ? text.value() : RecordForm.of(key);
          if (!accepted.contains(name)) {
            exchange.ignore(
                "field", name, value instanceof Value.Text(String text) ? text : "", accepted);
          }
        });
  }

  /**
   * Reads the body of a write that takes none, since a client may have put its condition there.
   *
   * @throws ApiError if a field must not be ignored
   */
  static void ignoreBody(Exchange exchange) {
    if (exchange.bodyBytes(1) == 0) {
      return;
    }
    byte[] body = new JsonBody(exchange).receive(READER.maxBytes(), _ -> {});
    exchange.warnOfIgnoredBody();
    try {
      ignoreOtherFields(exchange, READER.readMap(body), List.of());
    } catch (ValueJsonException _) {
      // Only an object has fields.
    }
  }

  /**
   * Reads the body as any value.
   *
   * @throws ApiError if the body is not a valid value
   */
  static Value value(Exchange exchange) {
    return value(exchange, READER);
  }

  /** Same as {@link #value(Exchange)}, with the limits of {@code reader}. */
  static Value value(Exchange exchange, JsonValueReader reader) {
    return read(exchange, reader, values -> {}, reader::read);
  }

  private static <V extends Value> V read(
      Exchange exchange,
      JsonValueReader reader,
      IntConsumer checkValues,
      Function<byte[], V> read) {
    String encoding = exchange.header("Content-Encoding");
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw new ApiError(
          HttpStatus.UNSUPPORTED_MEDIA_TYPE,
          "Compressed bodies are not supported; send the body without Content-Encoding.");
    }
    try {
      V value = read.apply(new JsonBody(exchange).receive(reader.maxBytes(), checkValues));
      exchange.memory().reduceTo(ValueMemory.bytes(value));
      return value;
    } catch (ValueJsonException e) {
      throw new ApiError(
          switch (e.kind()) {
            case MALFORMED -> HttpStatus.BAD_REQUEST;
            case NOT_ACCEPTED -> HttpStatus.UNPROCESSABLE_CONTENT;
            case TOO_LARGE -> HttpStatus.CONTENT_TOO_LARGE;
          },
          sentence(e));
    }
  }

  /**
   * Returns the string under a key of the body.
   *
   * @throws ApiError if the value is missing or not a string
   */
  static String text(Value.Dictionary body, String key) {
    if (body.entries().get(Value.of(key)) instanceof Value.Text text) {
      return text.value();
    }
    throw new ApiError(
        HttpStatus.UNPROCESSABLE_CONTENT, "The body needs a string \"%s\".".formatted(key));
  }

  /**
   * Returns an integer from {@code min} to {@code max}; null for any other value. As in JSON
   * Schema, {@code 3.0} and {@code 3e6} are integers, too.
   */
  static @Nullable Long whole(@Nullable Value given, long min, long max) {
    long number;
    if (given instanceof Value.Int integer && integer.value().bitLength() < Long.SIZE) {
      number = integer.value().longValue();
    } else if (given instanceof Value.Real real
        && real.value() % 1 == 0
        && Math.abs(real.value()) < FIRST_INEXACT) {
      number = (long) real.value();
    } else {
      return null;
    }
    return number >= min && number <= max ? number : null;
  }

  /**
   * Waits for a write and returns its result.
   *
   * @throws ApiError if the write is refused or takes too long
   */
  static <T extends @Nullable Object> T await(CompletionStage<T> write) {
    try {
      return write.toCompletableFuture().get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw refusal(e.getCause());
    } catch (TimeoutException e) {
      throw new ApiError(
          HttpStatus.SERVICE_UNAVAILABLE,
          "The write was not acknowledged within %s s, but may still succeed; read the value before you try again."
              .formatted(TIMEOUT.toSeconds()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "This node is ending.");
    }
  }

  /**
   * Runs a check that may throw {@link OverlayException}.
   *
   * @throws ApiError if the check fails
   */
  static void check(Runnable check) {
    var unused =
        checked(() -> {
          check.run();
          return true;
        });
  }

  /**
   * Returns the result of an action that throws an {@link IllegalArgumentException} if its
   * arguments are not accepted.
   *
   * @throws ApiError if they are not accepted, or the node is closed
   */
  static <T> T checked(Supplier<T> action) {
    try {
      return action.get();
    } catch (OverlayException | TopicException | SwarmException e) {
      throw refusal(e);
    } catch (NotGrantedException e) {
      throw new ApiError(HttpStatus.FORBIDDEN, sentence(e));
    } catch (IllegalArgumentException e) {
      throw new ApiError(HttpStatus.UNPROCESSABLE_CONTENT, sentence(e));
    }
  }

  /** Returns the error for a write that has failed. */
  static RuntimeException refusal(@Nullable Throwable cause) {
    if (cause instanceof OverlayException refused) {
      return new ApiError(
          switch (refused.reason()) {
            case BAD_ID, BAD_VALUE -> HttpStatus.UNPROCESSABLE_CONTENT;
            case TOO_LARGE -> HttpStatus.CONTENT_TOO_LARGE;
            case NOT_ALLOWED -> HttpStatus.FORBIDDEN;
            case FULL, NOT_KEPT -> HttpStatus.INSUFFICIENT_STORAGE;
          },
          sentence(refused));
    }
    if (cause instanceof TopicException refused) {
      return new ApiError(
          switch (refused.reason()) {
            case BAD_VALUE -> HttpStatus.UNPROCESSABLE_CONTENT;
            case TOO_LARGE -> HttpStatus.CONTENT_TOO_LARGE;
            case NOT_ALLOWED -> HttpStatus.FORBIDDEN;
            case FULL -> HttpStatus.INSUFFICIENT_STORAGE;
          },
          sentence(refused));
    }
    if (cause instanceof SwarmException ended) {
      return new ApiError(HttpStatus.SERVICE_UNAVAILABLE, sentence(ended));
    }
    return new IllegalStateException("a write failed", cause);
  }

  static String sentence(Exception error) {
    String message = String.valueOf(error.getMessage());
    String end = message.endsWith(".") ? "" : ".";
    return Character.toUpperCase(message.charAt(0)) + message.substring(1) + end;
  }
}
