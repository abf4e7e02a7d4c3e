package dev.starling.erldist.connection;

import dev.starling.erldist.internal.Callers;
import dev.starling.erldist.internal.Eviction;
import dev.starling.erldist.internal.Listening;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the inbound handshake that makes room for a new one.
 *
 * <p>That is usually the oldest. But if thousands of peers keep dialing, each would be closed
 * before its last round trip, and none would ever connect. So a node that expects {@link Callers}
 * has further places, in which the oldest handshakes and those of other nodes can finish. Whoever
 * holds these places without a right leaves the usual ones as they are.
 */
final class HandshakePlaces {
  private static final int MAX_PREFERRED = 64;
  private static final int MAX_HOSTS = 1_024;
  private static final int MANY_SOCKETS = 100;

  private final DistSettings settings;

  /** Where nodes outside the crowd have been, since TLS hides a name for most of a handshake. */
  private final Set<Object> hosts = new LinkedHashSet<>();

  HandshakePlaces(DistSettings settings) {
    this.settings = settings;
  }

  private @Nullable Callers callers() {
    return settings.handler() instanceof Listening owner ? owner.callers() : null;
  }

  boolean isCrowded(int sockets) {
    return sockets >= MANY_SOCKETS && callers() != null;
  }

  boolean isOutsideCrowd(String node) {
    Callers crowd = callers();
    return crowd != null && !crowd.includes(node);
  }

  void handleConnected(String node, @Nullable InetSocketAddress address) {
    if (address != null && isOutsideCrowd(node)) {
      hosts.remove(address.getAddress());
      hosts.add(address.getAddress());
      if (hosts.size() > MAX_HOSTS) {
        hosts.remove(hosts.iterator().next());
      }
    }
  }

  /** Returns which of the handshakes, oldest first, has to end; null if there is room. */
  @Nullable InboundHandshake toClose(Set<InboundHandshake> incoming, int connections) {
    int usual = settings.maxHandshakes();
    if (incoming.size() < usual) {
      return null;
    }
    Callers crowd = callers();
    if (crowd == null) {
      return Eviction.oldestFromBusiestHost(incoming, InboundHandshake::host);
    }
    boolean hasFiles = connections + incoming.size() < crowd.maxSockets();
    if (hasFiles && incoming.size() < usual + crowd.sparedHandshakes()) {
      return null;
    }
    int spared = hasFiles ? crowd.sparedHandshakes() : incoming.size() / 2;
    int preferred = Math.min(MAX_PREFERRED, spared / 2);
    Set<InboundHandshake> exposed = new LinkedHashSet<>();
    incoming.stream().skip(spared - preferred).forEach(exposed::add);
    // Names count first, because the crowd may come through a proxy on the host of another node.
    preferred = spare(exposed, preferred, InboundHandshake::isOutsideCrowd);
    spare(exposed, preferred, each -> each.node() == null && hosts.contains(each.host()));
    return Eviction.oldestFromBusiestHost(exposed, InboundHandshake::host);
  }

  /** Returns how many places are left. */
  private static int spare(
      Set<InboundHandshake> exposed, int places, Predicate<InboundHandshake> isPreferred) {
    for (Iterator<InboundHandshake> each = exposed.iterator(); places > 0 && each.hasNext(); ) {
      if (isPreferred.test(each.next())) {
        each.remove();
        places--;
      }
    }
    return places;
  }
}
