package dev.starling.erldist.certificate;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.internal.UnloadableNetty;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The names for which Starling's authority can make a certificate. Checking them touches no file,
 * so a command can check a whole list before it writes.
 *
 * @param name the common name: a node or a host
 * @param hosts the host in the name, and then the further ones
 */
public record CertificateSubject(String name, List<String> hosts) {
  static {
    UnloadableNetty.prepare();
  }

  /** The name in the files of the authority itself. */
  public static final String AUTHORITY = "ca";

  private static final int MAX_FILE_NAME_BYTES = 255;
  private static final Pattern DNS_NAME =
      Pattern.compile("(\\*\\.)?\\p{Alnum}[\\p{Alnum}-]*+(\\.\\p{Alnum}[\\p{Alnum}-]*+)*+");
  private static final Pattern IPV6_ADDRESS = Pattern.compile("[A-Fa-f0-9.:]+");
  private static final Pattern COMMON_NAME = Pattern.compile("[^\"\\\\\\p{Cntrl}/]+");

  /**
   * Checks a name and its further hosts.
   *
   * @throws IllegalArgumentException if one is not valid
   */
  public static CertificateSubject of(String name, List<String> moreHosts) {
    requireNoAuthority(name);
    List<String> hosts = new ArrayList<>();
    hosts.add(name.substring(name.indexOf('@') + 1));
    moreHosts.forEach(each -> hosts.add(HostPort.certifiedHost(each)));
    for (String host : hosts) {
      if (!(NetUtil.isValidIpV6Address(host) ? IPV6_ADDRESS : DNS_NAME).matcher(host).matches()) {
        throw new IllegalArgumentException(
            "\"" + host + "\" is not usable; accepted: a host name, *.domain, or an IP address");
      }
    }
    if (!COMMON_NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "\"" + name + "\" is not usable; accepted: name@host, host");
    }
    if (name.contains("@")) {
      requireNodeName(name);
    }
    requireFileName(name);
    return new CertificateSubject(name, List.copyOf(hosts));
  }

  /** Throws an {@link IllegalArgumentException} for a name whose files the authority has. */
  public static void requireNoAuthority(String name) {
    if (name.equalsIgnoreCase(AUTHORITY) || name.equalsIgnoreCase(AUTHORITY + "-key")) {
      throw unusable(name, "the files of the authority have this name");
    }
  }

  public static String certificateFile(String name) {
    return file(name, ".pem");
  }

  public static String keyFile(String name) {
    return file(name, "-key.pem");
  }

  public static String optionsFile(String name) {
    return file(name, ".conf");
  }

  public static String replacedFile(String name) {
    return file(name, ".replaced");
  }

  private static String file(String name, String ending) {
    return name.replace("*", "_") + ending;
  }

  /** With any other common name, a certificate would be valid for all nodes on its host. */
  private static void requireNodeName(String name) {
    try {
      NodeName.parse(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("\"" + name + "\" is not usable: " + e.getMessage(), e);
    }
  }

  private static void requireFileName(String name) {
    if (keyFile(name).getBytes(StandardCharsets.UTF_8).length > MAX_FILE_NAME_BYTES) {
      throw unusable(name, "it is too long for the name of a file");
    }
    try {
      var unused = Path.of(keyFile(name));
    } catch (InvalidPathException e) {
      throw unusable(name, "no file can have this name on this system and in this locale");
    }
  }

  private static IllegalArgumentException unusable(String name, String reason) {
    return new IllegalArgumentException("\"" + name + "\" is not usable: " + reason);
  }
}
