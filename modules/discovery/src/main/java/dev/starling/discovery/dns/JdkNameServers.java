package dev.starling.discovery.dns;

import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * The name servers that the JDK learns from the operating system. Asking for them sends nothing.
 */
final class JdkNameServers {
  private static final Pattern URL = Pattern.compile("dns://(?:\\[([^]]+)]|([^\\s:/]+))");

  private JdkNameServers() {}

  /** Returns their addresses; none if the runtime lacks the module {@code jdk.naming.dns}. */
  static List<String> addresses() {
    Properties settings = new Properties();
    settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    // The provider replaces a URL without a host by those of the system's servers.
    settings.setProperty(Context.PROVIDER_URL, "dns://");
    try {
      Context context = new InitialContext(settings);
      try {
        return hostsOf(String.valueOf(context.getEnvironment().get(Context.PROVIDER_URL)));
      } finally {
        context.close();
      }
    } catch (NamingException e) {
      return List.of();
    }
  }

  /** Leaves out the placeholders that Windows lists for an interface without a server. */
  static List<String> hostsOf(String urls) {
    return URL.matcher(urls)
        .results()
        .map(url -> url.group(url.group(1) == null ? 2 : 1))
        .filter(host -> !host.startsWith("fec0:0:0:ffff:"))
        .distinct()
        .toList();
  }
}
