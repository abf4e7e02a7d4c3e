package dev.starling.server.http.endpoint;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.swarm.SharedMap;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The PUT of an entry under a condition (RFC 9110, section 13.1). The node compares and writes
 * under the lock of {@link SharedMap#update}, so a client holds no lock, and its crash blocks
 * nobody.
 *
 * <p><b>Invariant: every error but 504 means that nothing was written.</b>
 *
 * @param matches what the present value must fulfill; null if there must be none
 */
record ConditionalPut(Exchange exchange, @Nullable Predicate<Value> matches) {
  private static final String NOTHING_WRITTEN = " Nothing was written.";

  /** The next element of a list of tags. A list may have empty elements. */
  private static final Pattern TAG =
      Pattern.compile("\\G[ \\t,]*+((?:W/)?\"[^\"\\s]*+\")[ \\t]*+(?:,[ \\t,]*+|$)");

  /**
   * Reads the condition.
   *
   * @throws ApiError if it is not supported
   */
  static ConditionalPut of(Exchange exchange) {
    String match = exchange.headerList("If-Match");
    String noneMatch = exchange.headerList("If-None-Match");
    if (exchange.header("If-Unmodified-Since") == null) {
      if (match == null && "*".equals(noneMatch)) {
        return new ConditionalPut(exchange, null);
      }
      if (match != null && noneMatch == null) {
        return new ConditionalPut(
            exchange, match.equals("*") ? any -> true : anyOf(match, exchange));
      }
    }
    throw new ApiError(
        HttpStatus.UNPROCESSABLE_CONTENT,
        "This call takes one condition: either If-Match, or If-None-Match: *." + NOTHING_WRITTEN);
  }

  private static Predicate<Value> anyOf(String list, Exchange exchange) {
    Set<String> tags = new HashSet<>();
    int end = 0;
    for (Matcher tag = TAG.matcher(list); tag.find(); end = tag.end()) {
      tags.add(tag.group(1));
    }
    if (tags.isEmpty() || end < list.length()) {
      throw new ApiError(
          HttpStatus.UNPROCESSABLE_CONTENT,
          "If-Match takes *, or tags as the header ETag has them, with their quotes."
              + NOTHING_WRITTEN);
    }
    if (tags.stream().anyMatch(tag -> tag.startsWith("W/"))) {
      exchange.warn("A weak tag never matches. If a proxy has added W/ to the ETag, remove it.");
    }
    return present -> tags.contains(EntityTag.of(present));
  }

  /**
   * Waits for the lock of the key, and writes if the condition holds.
   *
   * @throws ApiError if it does not, the write is refused, or its outcome is unknown
   */
  void write(SharedMap<String, Value> map, String key, Value value) {
    // The task runs on this thread. It lets a client that leaves interrupt the wait, and only that.
    FutureTask<Boolean> task = new FutureTask<>(() -> compareAndWrite(map, key, value), true);
    CompletableFuture<Boolean> running = new CompletableFuture<>();
    exchange.keepOpenFor(running);
    var unused =
        exchange.cancelledIfClientLeaves(running).whenComplete((done, left) -> task.cancel(true));
    task.run();
    running.complete(true);
    try {
      task.get();
    } catch (CancellationException | InterruptedException e) {
      throw unknown("the request was interrupted");
    } catch (ExecutionException e) {
      throw refusal(e.getCause());
    }
  }

  private void compareAndWrite(SharedMap<String, Value> map, String key, Value value) {
    Predicate<Value> wanted = matches;
    if (wanted != null) {
      map.update(key, old -> replace(old, wanted, value));
    } else if (map.putIfAbsent(key, value).isPresent()) {
      throw failed("The entry exists.");
    }
  }

  private static Value replace(Optional<Value> old, Predicate<Value> wanted, Value value) {
    if (old.isEmpty()) {
      throw failed("The entry does not exist; create it with If-None-Match: *.");
    }
    if (!wanted.test(old.get())) {
      throw failed("The entry has another ETag; read it again.");
    }
    return value;
  }

  private static ApiError failed(String why) {
    return new ApiError(HttpStatus.PRECONDITION_FAILED, why + NOTHING_WRITTEN);
  }

  private static RuntimeException refusal(@Nullable Throwable cause) {
    if (cause instanceof ApiError error) {
      return error;
    } else if (cause instanceof OutcomeUnknownException why) {
      return unknown(why.getMessage());
    } else if (cause instanceof LockException refused) {
      return LocksEndpoint.refusal(refused, NOTHING_WRITTEN);
    }
    return WriteRequests.refusal(cause);
  }

  private static ApiError unknown(@Nullable String why) {
    return new ApiError(
        HttpStatus.GATEWAY_TIMEOUT,
        "Outcome unknown: "
            + why
            + ". If you read the entry and make your change again, it may count twice.");
  }
}
