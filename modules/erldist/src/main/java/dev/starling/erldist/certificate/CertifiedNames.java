package dev.starling.erldist.certificate;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.input.Controls;
import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/**
 * The node names that a certificate is valid for. The host part must be one of the certificate's
 * alternative names, as Erlang nodes require, too. If the common name is a node name, the
 * certificate is valid for that node only.
 *
 * @param hosts DNS names, which may start with {@code *.}, and IP addresses
 * @param node the only valid node name, null if each name on these hosts is valid
 */
public record CertifiedNames(List<String> hosts, @Nullable String node) {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;
  private static final int MAX_SUBJECT_CHARACTERS = 255;

  public static CertifiedNames of(X509Certificate certificate) {
    String commonName = commonName(certificate);
    return new CertifiedNames(
        alternativeNames(certificate),
        commonName != null && NodeName.isValid(commonName) ? commonName : null);
  }

  public boolean include(NodeName name) {
    return (node == null || node.equals(name.toString())) && includeHost(name.host());
  }

  public boolean includeHost(String host) {
    return hosts.stream().anyMatch(certified -> matches(certified, host));
  }

  /** Describes the valid names, for error messages. */
  public String describe() {
    if (node != null) {
      return node;
    }
    return hosts.isEmpty() ? "no host" : "nodes on " + String.join(", ", hosts);
  }

  private static boolean matches(String certified, String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(certified));
    }
    String name = host.toLowerCase(Locale.ROOT);
    String pattern = certified.toLowerCase(Locale.ROOT);
    if (pattern.startsWith("*.")) {
      int dot = name.indexOf('.');
      return dot > 0 && name.substring(dot).equals(pattern.substring(1));
    }
    return name.equals(pattern);
  }

  private static List<String> alternativeNames(X509Certificate certificate) {
    List<String> names = new ArrayList<>();
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      if (all != null) {
        for (List<?> name : all) {
          Object type = name.get(0);
          boolean isHost = type.equals(DNS_NAME) || type.equals(IP_ADDRESS);
          if (isHost && name.get(1) instanceof String host && !names.contains(host)) {
            names.add(host);
          }
        }
      }
    } catch (CertificateParsingException e) {
      // A certificate without readable names is valid for no node.
    }
    return names;
  }

  /** Returns the common name, or else the whole subject, short and printable for a message. */
  public static String subject(X509Certificate certificate) {
    String name = commonName(certificate);
    String text = name != null ? name : certificate.getSubjectX500Principal().getName();
    return Controls.masked(text.substring(0, Math.min(text.length(), MAX_SUBJECT_CHARACTERS)));
  }

  public static @Nullable String commonName(X509Certificate certificate) {
    try {
      for (Rdn rdn : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        if (rdn.getType().equalsIgnoreCase("CN") && rdn.getValue() instanceof String text) {
          return text;
        }
      }
    } catch (InvalidNameException e) {
      // No common name.
    }
    return null;
  }
}
