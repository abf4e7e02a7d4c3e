package dev.starling.discovery.kubernetes;

import java.util.ArrayList;
import java.util.List;

/**
 * The addresses and the name of a pod.
 *
 * @param addresses IPv4 and IPv6 addresses; empty if none is assigned yet
 * @param dnsName the DNS name relative to the namespace, {@code hostname.service}; empty if it has
 *     none
 */
record Pod(List<String> addresses, String dnsName) {
  /** Adds the addresses and the name of the same pod from another slice. */
  Pod merge(Pod other) {
    List<String> all = new ArrayList<>(addresses);
    all.addAll(other.addresses);
    return new Pod(all, dnsName.isEmpty() ? other.dnsName : dnsName);
  }
}
