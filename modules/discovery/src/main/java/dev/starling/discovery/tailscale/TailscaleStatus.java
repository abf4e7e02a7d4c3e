package dev.starling.discovery.tailscale;

import dev.starling.discovery.internal.BoundedInput;
import dev.starling.discovery.internal.JsonReader;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The relevant fields of Tailscale's {@code ipnstate.Status}, which both {@code tailscale status
 * --json} and the local API return.
 *
 * @param backendState {@code Running} if this machine is connected to the network; null if absent
 * @param peers the other machines
 * @param hasInterface false with userspace networking; true if absent
 * @param online whether this machine reaches the control server; true if absent
 */
record TailscaleStatus(
    @Nullable String backendState, List<Peer> peers, boolean hasInterface, boolean online) {
  /** Enough for well over 10,000 machines. */
  static final int MAX_BYTES = 32 << 20;

  static final String RUNNING = "Running";

  /**
   * Another machine.
   *
   * @param dnsName the MagicDNS name with a trailing dot; empty if there is none
   * @param addresses IPv4 and IPv6 addresses in the Tailscale network
   * @param tags each in the form {@code tag:name}
   * @param online whether the machine is connected; true if absent
   * @param expired whether its key has expired
   * @param foreign whether it belongs to another network: its owner shares it with this one, or a
   *     machine of this one is shared with its owner
   */
  record Peer(
      String dnsName,
      List<String> addresses,
      List<String> tags,
      boolean online,
      boolean expired,
      boolean foreign) {}

  /**
   * Reads a status.
   *
   * @throws IOException if it is not valid JSON, is larger than {@value #MAX_BYTES} bytes, or
   *     cannot be read
   */
  static TailscaleStatus read(InputStream in) throws IOException {
    Reading reading = new Reading();
    JsonReader.readObject(new BoundedInput(in, MAX_BYTES), reading::field);
    List<Peer> peers = reading.peers.stream().map(peer -> peer.toPeer(reading.suffix)).toList();
    return new TailscaleStatus(reading.backendState, peers, reading.hasInterface, reading.online);
  }

  private static final class Reading {
    private final List<PeerReading> peers = new ArrayList<>();
    private String suffix = "";
    private boolean hasInterface = true;
    private boolean online = true;
    private @Nullable String backendState;

    void field(JsonReader json, String name) {
      switch (name) {
        case "BackendState" -> backendState = json.text();
        case "TUN" -> hasInterface = json.bool(true);
        case "Self" -> online = new PeerReading().read(json).online;
        // Old releases have only the first, which is deprecated.
        case "MagicDNSSuffix" -> readSuffix(json, name);
        case "CurrentTailnet" -> json.object(inner -> readSuffix(json, inner));
        // The keys are public keys, which the peers also contain.
        case "Peer" -> json.object(key -> peers.add(new PeerReading().read(json)));
        default -> {}
      }
    }

    private void readSuffix(JsonReader json, String name) {
      String text = json.text();
      if (name.equals("MagicDNSSuffix") && text != null && !text.isEmpty()) {
        suffix = text;
      }
    }
  }

  private static final class PeerReading {
    private String dnsName = "";
    private List<String> addresses = List.of();
    private final List<String> otherAddresses = new ArrayList<>();
    private List<String> tags = List.of();
    private boolean online = true;
    private boolean expired;
    private boolean foreign;

    PeerReading read(JsonReader json) {
      json.object(name -> {
        switch (name) {
          case "DNSName" -> {
            String text = json.text();
            dnsName = text == null ? "" : text;
          }
          case "TailscaleIPs" -> addresses = json.texts();
          // Used by other releases and other control servers instead.
          case "TailAddr" -> addOther(json.text());
          case "AllowedIPs" -> json.texts().forEach(this::addOther);
          case "Tags" -> tags = json.texts();
          case "Online" -> online = json.bool(true);
          case "Expired" -> expired = json.bool(false);
          case "ShareeNode" -> foreign |= json.bool(false);
          case "AltSharerUserID" -> foreign |= json.isNonZero();
          default -> {}
        }
      });
      return this;
    }

    /**
     * A machine that its own owner shares has no mark, but keeps the DNS name of its network. That
     * holds only for the domains of Tailscale: Headscale can give each user of a network a suffix.
     */
    Peer toPeer(String suffix) {
      boolean isShared =
          !suffix.isEmpty()
              && (dnsName.endsWith(".ts.net.") || dnsName.endsWith(".tailscale.net."))
              && !dnsName.endsWith("." + suffix + ".");
      List<String> best = addresses.isEmpty() ? otherAddresses : addresses;
      return new Peer(dnsName, List.copyOf(best), tags, online, expired, foreign || isShared);
    }

    /** Adds an address, which may end in /32 or /128. Ignores larger networks, which are routes. */
    private void addOther(@Nullable String text) {
      String address = text == null ? "" : text.replaceFirst("(?<=\\.\\d{1,3})/32$|/128$", "");
      if (NetUtil.createByteArrayFromIpAddressString(address) != null) {
        otherAddresses.add(address);
      }
    }
  }
}
