package dev.starling.erldist.epmd;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.internal.Causes;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds nodes whose ports are configured. Must be used on the event loop. */
final class FixedPortResolver implements NodeResolver {
  private final FixedPorts ports;
  private final HostResolver hosts;

  FixedPortResolver(FixedPorts ports, HostResolver hosts) {
    this.ports = ports;
    this.hosts = hosts;
  }

  @Override
  public CompletionStage<InetSocketAddress> resolve(String node) {
    CompletableFuture<InetSocketAddress> first = new CompletableFuture<>();
    resolveAll(node)
        .whenComplete((all, failure) -> {
          if (failure == null) {
            first.complete(all.get(0));
          } else {
            first.completeExceptionally(failure);
          }
        });
    return first;
  }

  @Override
  public CompletionStage<List<InetSocketAddress>> resolveAll(String node) {
    OptionalInt port = ports.portOf(node);
    if (port.isEmpty()) {
      return CompletableFuture.failedFuture(
          new ConnectException(
              node,
              ConnectFailure.NOT_IN_EPMD,
              "no EPMD is used, and no port was given for " + node));
    }
    CompletableFuture<List<InetSocketAddress>> result = new CompletableFuture<>();
    try {
      hosts
          .resolve(NodeName.parse(node).host(), port.getAsInt())
          .whenComplete((addresses, failure) -> {
            if (failure == null) {
              result.complete(addresses);
            } else {
              result.completeExceptionally(
                  EpmdResolver.failureOf(
                      node, Objects.requireNonNullElse(failure.getCause(), failure)));
            }
          });
    } catch (IllegalArgumentException e) {
      result.completeExceptionally(
          new ConnectException(node, ConnectFailure.UNREACHABLE, Causes.describe(e)));
    }
    return result;
  }
}
