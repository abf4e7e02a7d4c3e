package dev.starling.erldist.epmd;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.internal.Causes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the port of a node by asking the EPMD of its host. Must be used on the event loop.
 *
 * <p>Keeps the last address of each of {@value #MAX_REMEMBERED} nodes and returns it if the EPMD
 * cannot be reached. The EPMD may have died together with the node; a dial to the old port then
 * shows at once, by being refused, that the node is down.
 */
final class EpmdResolver implements NodeResolver {
  static final int MAX_REMEMBERED = 1_024;

  /** Maximum number of addresses that are tried for one host. */
  static final int MAX_ADDRESSES = 4;

  /** Maximum number of registered names that an error message lists. */
  private static final int MAX_LISTED_NAMES = 8;

  /** Ports are only guessed on hosts with more nodes than this. */
  private static final int MANY_NODES = 16;

  /** How long a list of nodes is used to guess their ports. */
  private static final long LISTING_NANOS = 30_000_000_000L;

  /** One tries to resume the connection, and the next one to make a new one. */
  private static final int LOOKUPS_OF_A_DEATH = 2;

  private final EpmdClient client;
  private final PortLookups lookups;
  private final HostResolver hosts;
  private final int epmdPort;
  private final Map<String, InetSocketAddress> lastKnown = new BoundedMap<>(MAX_REMEMBERED, true);

  /** Nodes that were connected, with the number of times that EPMD has lacked them since. */
  private final Map<String, Integer> connected = new BoundedMap<>(MAX_REMEMBERED, true);

  /** The latest list of all nodes of a host. */
  private @Nullable Listing listing;

  private record Listing(
      String host, InetAddress address, Map<String, Integer> ports, long atNanos) {}

  EpmdResolver(EpmdClient client, HostResolver hosts, int epmdPort) {
    this.client = client;
    this.lookups = new PortLookups(client);
    this.hosts = hosts;
    this.epmdPort = epmdPort;
  }

  @Override
  public CompletionStage<InetSocketAddress> resolve(String node) {
    NodeName name;
    try {
      name = NodeName.parse(node);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(
          new ConnectException(node, ConnectFailure.UNREACHABLE, Causes.describe(e)));
    }
    CompletableFuture<InetSocketAddress> result = new CompletableFuture<>();
    hosts
        .resolve(name.host())
        .whenComplete((addresses, failure) -> {
          if (failure == null) {
            List<InetAddress> tried =
                addresses.subList(0, Math.min(addresses.size(), MAX_ADDRESSES));
            ask(name, tried, 0, result);
          } else {
            lookupFailed(node, failure, result);
          }
        });
    return result;
  }

  /**
   * Takes the port of a node from a recent list. Many nodes that start on one host would otherwise
   * keep its EPMD so busy that their lookups time out.
   */
  @Override
  public @Nullable InetSocketAddress guess(String node) {
    Listing recent = listing;
    if (recent == null
        || System.nanoTime() - recent.atNanos() > LISTING_NANOS
        || !node.endsWith("@" + recent.host())) {
      return null;
    }
    Integer port = recent.ports().get(node.substring(0, node.indexOf('@')));
    if (port == null) {
      return null;
    }
    InetSocketAddress listed = new InetSocketAddress(recent.address(), port);
    // A later lookup may have found another port.
    return listed.equals(lastKnown.computeIfAbsent(node, first -> listed)) ? listed : null;
  }

  @Override
  public @Nullable InetSocketAddress lastKnown(String node) {
    return lastKnown.get(node);
  }

  @Override
  public void handleConnected(String node) {
    connected.put(node, 0);
  }

  private void ask(
      NodeName name,
      List<InetAddress> addresses,
      int index,
      CompletableFuture<InetSocketAddress> result) {
    InetAddress address = addresses.get(index);
    lookups
        .port(new InetSocketAddress(address, epmdPort), name.alive())
        .whenComplete((answer, failure) -> {
          if (failure == null) {
            if (answer.port().isEmpty()
                && address.isLoopbackAddress()
                && index + 1 < addresses.size()) {
              askElsewhere(name, addresses, index, answer, result);
            } else {
              answered(name, address, answer, result);
            }
          } else if (index + 1 < addresses.size()) {
            ask(name, addresses, index + 1, result);
          } else {
            lookupFailed(name.toString(), failure, result);
          }
        });
  }

  /**
   * Asks at the other addresses after the EPMD of this host did not know the node. A hosts file may
   * map the name of another host to 127.0.1.1, for example on a copied virtual machine.
   */
  private void askElsewhere(
      NodeName name,
      List<InetAddress> addresses,
      int index,
      PortLookups.Answer answer,
      CompletableFuture<InetSocketAddress> result) {
    lastKnown.remove(name.toString());
    CompletableFuture<InetSocketAddress> elsewhere = new CompletableFuture<>();
    CompletionStage<InetSocketAddress> asked = elsewhere;
    ask(name, addresses, index + 1, elsewhere);
    asked.whenComplete((found, failure) -> {
      if (failure == null) {
        result.complete(found);
      } else {
        answered(name, addresses.get(index), answer, result);
      }
    });
  }

  private void answered(
      NodeName name,
      InetAddress address,
      PortLookups.Answer answer,
      CompletableFuture<InetSocketAddress> result) {
    String node = name.toString();
    InetSocketAddress epmd = new InetSocketAddress(address, epmdPort);
    Map<String, Integer> registered = answer.registered();
    if (registered != null && registered.size() > MANY_NODES) {
      listing = new Listing(name.host(), address, registered, System.nanoTime());
    }
    if (answer.port().isPresent()) {
      InetSocketAddress found = new InetSocketAddress(address, answer.port().getAsInt());
      lastKnown.put(node, found);
      result.complete(found);
      return;
    }
    lastKnown.remove(node);
    int misses = connected.getOrDefault(node, LOOKUPS_OF_A_DEATH);
    if (misses < LOOKUPS_OF_A_DEATH) {
      connected.put(node, misses + 1);
      // The name was correct. A request for all names would only delay the news of the death.
      String text = "EPMD at " + Addresses.text(epmd) + " does not know " + node + " any more";
      result.completeExceptionally(new ConnectException(node, ConnectFailure.NOT_IN_EPMD, text));
      return;
    }
    if (registered != null) {
      result.completeExceptionally(notRegistered(name, epmd, List.copyOf(registered.keySet())));
      return;
    }
    client
        .names(epmd)
        .whenComplete((names, failure) ->
            result.completeExceptionally(
                notRegistered(name, epmd, failure == null ? sorted(names) : List.of())));
  }

  private static List<String> sorted(List<RegisteredName> names) {
    List<String> sorted = new ArrayList<>();
    for (RegisteredName each : names) {
      sorted.add(each.name());
    }
    Collections.sort(sorted);
    return sorted;
  }

  /**
   * Lists the registered names, because a wrong name in the configuration is the most common cause.
   */
  private static ConnectException notRegistered(
      NodeName name, InetSocketAddress epmd, List<String> others) {
    String known =
        others.isEmpty()
            ? "no node"
            : String.join(", ", others.subList(0, Math.min(others.size(), MAX_LISTED_NAMES)))
                + (others.size() > MAX_LISTED_NAMES ? " and more" : "");
    List<String> similar = new ArrayList<>();
    for (String other : others) {
      if (similar.size() < MAX_LISTED_NAMES && other.startsWith(name.alive() + "-")) {
        similar.add(other + "@" + name.host());
      }
    }
    return new ConnectException(
        name.toString(),
        ConnectFailure.NOT_IN_EPMD,
        "EPMD at "
            + Addresses.text(epmd)
            + " does not know "
            + name
            + "; start the node, or correct its name; it knows "
            + known,
        similar);
  }

  private void lookupFailed(
      String node, Throwable failure, CompletableFuture<InetSocketAddress> result) {
    InetSocketAddress last = lastKnown.get(node);
    if (last != null) {
      result.complete(last);
    } else {
      result.completeExceptionally(failureOf(node, failure));
    }
  }

  private static String advice(ConnectFailure failure) {
    return switch (failure) {
      case EPMD_UNREACHABLE ->
          "; no node runs on that host, as before a start or after a stop. If one does, its EPMD has"
              + " another port or address. If a Starling node"
              + " serves EPMD there and uses another address, start Erlang's epmd first";
      case TIMEOUT ->
          "; the host may be off or out of range. If it is not, open the port of EPMD in the firewalls between the hosts";
      default -> "";
    };
  }

  /**
   * Converts the failure of a lookup into the exception for callers that want to dial {@code node}.
   */
  static ConnectException failureOf(String node, Throwable cause) {
    ConnectFailure failure =
        cause instanceof EpmdException epmd
            ? switch (epmd.kind()) {
              case REFUSED, CLOSED -> ConnectFailure.EPMD_UNREACHABLE;
              case TIMEOUT -> ConnectFailure.TIMEOUT;
              case UNREACHABLE -> ConnectFailure.UNREACHABLE;
              case MALFORMED, NAME_REFUSED -> ConnectFailure.PROTOCOL_ERROR;
            }
            : cause instanceof TimeoutException
                ? ConnectFailure.TIMEOUT
                : ConnectFailure.UNREACHABLE;
    return new ConnectException(node, failure, Causes.describe(cause) + advice(failure));
  }
}
