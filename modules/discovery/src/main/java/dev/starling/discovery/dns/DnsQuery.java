package dev.starling.discovery.dns;

import dev.starling.discovery.internal.Options;
import io.netty.handler.codec.dns.DnsRecordType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A name to look up.
 *
 * @param name the name, without a trailing dot
 * @param isAbsolute whether it had a trailing dot, so that no search domain is appended
 * @param types the record types, each of which is a separate question
 */
record DnsQuery(String name, boolean isAbsolute, List<DnsRecordType> types) {

  private static final int MAX_NAME = 253;
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*");
  private static final List<DnsRecordType> ADDRESSES = List.of(DnsRecordType.A, DnsRecordType.AAAA);
  private static final Map<String, List<DnsRecordType>> PREFIXES =
      Map.of(
          "a", List.of(DnsRecordType.A),
          "aaaa", List.of(DnsRecordType.AAAA),
          "srv", List.of(DnsRecordType.SRV));

  static boolean isName(String name) {
    return name.length() <= MAX_NAME && NAME.matcher(name).matches();
  }

  /** Parses {@code NAME}, {@code a:NAME}, {@code aaaa:NAME} or {@code srv:NAME}. */
  static DnsQuery parse(String text) {
    int colon = text.indexOf(':');
    String prefix = colon < 0 ? "" : text.substring(0, colon).toLowerCase(Locale.ROOT);
    String written = text.substring(colon + 1);
    boolean isAbsolute = written.endsWith(".");
    String name = isAbsolute ? written.substring(0, written.length() - 1) : written;
    if (!isName(name) || (colon >= 0 && !PREFIXES.containsKey(prefix))) {
      throw Options.invalidValue(
          Options.QUERY,
          text,
          "a DNS name such as app.internal, or a:NAME, aaaa:NAME or srv:NAME,");
    }
    if (colon >= 0) {
      return new DnsQuery(name, isAbsolute, PREFIXES.getOrDefault(prefix, ADDRESSES));
    }
    // Names of SRV records start with an underscore (RFC 2782).
    return new DnsQuery(
        name, isAbsolute, name.startsWith("_") ? List.of(DnsRecordType.SRV) : ADDRESSES);
  }
}
