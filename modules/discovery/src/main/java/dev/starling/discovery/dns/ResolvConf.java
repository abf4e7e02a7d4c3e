package dev.starling.discovery.dns;

import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Whom to ask, and for which names: the settings of resolv.conf(5).
 *
 * @param servers in the order in which to ask them; not empty
 * @param search the domains to append, without trailing dots; the root domain is empty
 * @param ndots a name with at least this many dots is first tried as it is written
 * @param hint what to add to the description of a failure; may be empty
 */
record ResolvConf(
    List<InetSocketAddress> servers, List<String> search, int ndots, String hint, Asking asking) {
  /**
   * How to ask.
   *
   * @param timeoutSeconds of one question to one server; 0 if none is set
   * @param attempts how often the servers are asked in turn while they do not respond
   */
  record Asking(int timeoutSeconds, int attempts, boolean onlyTcp) {
    static final Asking DEFAULT = new Asking(0, 2, false);
  }

  /** Returns the complete names that a query can mean, in the order in which glibc tries them. */
  List<String> candidates(DnsQuery query) {
    String name = query.name();
    if (query.isAbsolute()) {
      return List.of(name);
    }
    Set<String> names = new LinkedHashSet<>();
    if (name.chars().filter(each -> each == '.').count() >= ndots) {
      names.add(name);
    }
    search.forEach(domain -> names.add(domain.isEmpty() ? name : name + "." + domain));
    names.add(name);
    return names.stream().filter(DnsQuery::isName).toList();
  }
}
