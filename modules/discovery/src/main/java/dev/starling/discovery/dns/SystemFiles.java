package dev.starling.discovery.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the settings of the system's resolver as glibc does: a file that cannot be read is empty,
 * and what is not understood is skipped. Netty's parser is of no use here: it reads only once, adds
 * up {@code search} lines, and falls back to public name servers.
 *
 * @param root the folder that contains {@code etc}
 * @param port of all name servers
 * @param otherServers the addresses of the name servers if {@code resolv.conf} has none
 */
record SystemFiles(
    Path root, Map<String, String> environment, int port, Supplier<List<String>> otherServers) {
  static final int MAX_FILE_BYTES = 4 << 20;

  /** As many as Kubernetes allows. */
  static final int MAX_SEARCH_DOMAINS = 32;

  private static final int MAX_NDOTS = 15;
  private static final int MAX_TIMEOUT_SECONDS = 30;
  private static final int MAX_ATTEMPTS = 5;
  private static final Pattern BLANKS = Pattern.compile("\\s+");
  private static final Pattern COMMENT = Pattern.compile("[#;]");

  SystemFiles(Path root, Map<String, String> environment, int port) {
    this(root, environment, port, List::of);
  }

  static SystemFiles ofThisMachine() {
    return of(System.getProperty("os.name"), System.getenv(), JdkNameServers::addresses);
  }

  /** Windows has {@code hosts} in another folder, and its name servers in no file. */
  static SystemFiles of(
      String system, Map<String, String> environment, Supplier<List<String>> jdkServers) {
    if (!system.startsWith("Windows")) {
      return new SystemFiles(Path.of("/"), environment, NameServers.PORT);
    }
    Map<String, String> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    anyCase.putAll(environment);
    Path root = Path.of(anyCase.getOrDefault("SystemRoot", "C:/Windows"), "System32", "drivers");
    return new SystemFiles(root, anyCase, NameServers.PORT, jdkServers);
  }

  /** Reads {@code resolv.conf}, and the variables that override it. */
  ResolvConf resolvConf() {
    List<InetSocketAddress> servers = new ArrayList<>();
    List<String> search = domainOfHostName();
    List<String> options = new ArrayList<>();
    for (List<String> line : lines("etc/resolv.conf").filter(each -> each.size() > 1).toList()) {
      List<String> values = line.subList(1, line.size());
      switch (line.get(0)) {
        case "nameserver" -> address(values.get(0)).map(this::server).ifPresent(servers::add);
        case "domain" -> search = values.subList(0, 1);
        case "search" -> search = values;
        case "options" -> options.addAll(values);
        default -> {}
      }
    }
    if (servers.isEmpty()) {
      otherServers.get().forEach(each -> address(each).map(this::server).ifPresent(servers::add));
    }
    String localDomain = environment.get("LOCALDOMAIN");
    options.addAll(words(environment.getOrDefault("RES_OPTIONS", "")));
    return new ResolvConf(
        servers.isEmpty()
            ? List.of(server(NetUtil.LOCALHOST4))
            : servers.stream().limit(NameServers.MAX_SERVERS).toList(),
        (localDomain == null ? search : words(localDomain))
            .stream()
                .limit(MAX_SEARCH_DOMAINS)
                .map(domain -> domain.replaceAll("^\\.|\\.$", ""))
                .toList(),
        number(options, "ndots", 0, MAX_NDOTS, 1),
        servers.isEmpty()
            ? "; /etc/resolv.conf is missing or has no usable name server, and --resolver sets one"
            : "",
        new ResolvConf.Asking(
            number(options, "timeout", 1, MAX_TIMEOUT_SECONDS, 0),
            number(options, "attempts", 1, MAX_ATTEMPTS, ResolvConf.Asking.DEFAULT.attempts()),
            options.contains("use-vc")));
  }

  /** Returns the addresses in {@code hosts} of those queries that have any. */
  Map<DnsQuery, Set<String>> hosts(List<DnsQuery> queries) {
    Map<DnsQuery, Set<String>> hosts = new HashMap<>();
    lines("etc/hosts")
        .forEach(line -> {
          for (DnsQuery query : queries) {
            String host = hostFor(query, line);
            if (host != null) {
              hosts.computeIfAbsent(query, any -> new LinkedHashSet<>()).add(host);
            }
          }
        });
    return hosts;
  }

  private static @Nullable String hostFor(DnsQuery query, List<String> line) {
    if (query.isAbsolute() || line.stream().skip(1).noneMatch(query.name()::equalsIgnoreCase)) {
      return null;
    }
    return address(line.get(0))
        .filter(address -> query.types().contains(typeOf(address)))
        .map(NetUtil::toAddressString)
        .orElse(null);
  }

  private static DnsRecordType typeOf(InetAddress address) {
    return address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
  }

  /** The default search list. Java has no way to get the host name without a lookup. */
  private List<String> domainOfHostName() {
    return lines("proc/sys/kernel/hostname")
        .flatMap(List::stream)
        .filter(name -> name.contains("."))
        .map(name -> name.substring(name.indexOf('.') + 1))
        .toList();
  }

  private static int number(List<String> options, String name, int least, int most, int absent) {
    return options.stream()
        .map(Pattern.compile(name + ":(\\d{1,9})")::matcher)
        .filter(Matcher::matches)
        .map(option -> Math.max(least, Math.min(Integer.parseInt(option.group(1)), most)))
        .reduce(absent, (earlier, later) -> later);
  }

  /** The answer to a question for 0.0.0.0 would come from another address, and be dropped. */
  private InetSocketAddress server(InetAddress address) {
    InetAddress local = address instanceof Inet4Address ? NetUtil.LOCALHOST4 : NetUtil.LOCALHOST6;
    return new InetSocketAddress(address.isAnyLocalAddress() ? local : address, port);
  }

  /** Parses an address without a lookup. Empty also if the interface of its scope is missing. */
  private static Optional<InetAddress> address(String text) {
    try {
      return NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text)
          ? Optional.of(InetAddress.getByName(text))
          : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** Returns the words of each complete line in the first {@link #MAX_FILE_BYTES}. */
  private Stream<List<String>> lines(String file) {
    try (InputStream in = Files.newInputStream(root.resolve(file))) {
      String text = new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1);
      int end = text.length() < MAX_FILE_BYTES ? text.length() : text.lastIndexOf('\n') + 1;
      return text.substring(0, end).lines().map(line -> words(COMMENT.split(line, 2)[0]));
    } catch (IOException e) {
      return Stream.empty();
    }
  }

  private static List<String> words(String text) {
    return BLANKS.splitAsStream(text).filter(word -> !word.isEmpty()).toList();
  }
}
