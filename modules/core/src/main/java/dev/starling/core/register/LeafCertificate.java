package dev.starling.core.register;

import dev.starling.core.api.Value;
import dev.starling.core.leaf.PlainLine;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the register keeps of a certificate: enough to tell when it is due, and if it is revoked.
 *
 * @param name its common name
 * @param serial in hexadecimal digits
 * @param issuedMillis the start of its validity, without the backdating for slow clocks
 * @param intermediate the first authority in its chain to expire, if that is before the certificate
 */
public record LeafCertificate(
    String name,
    String issuer,
    String serial,
    long issuedMillis,
    long expiresMillis,
    @Nullable Intermediate intermediate) {
  private static final int MAX_NAME_BYTES = 128;
  private static final int MAX_SERIAL_BYTES = 48;

  /** The dates of an intermediate authority. */
  public record Intermediate(long issuedMillis, long expiresMillis) {}

  /** What the TLS of a node knows. */
  public interface Source {
    /** That of a node without TLS. */
    Source NONE = new Source() {};

    /** Returns the certificate of the latest connection of a node; null if it has shown none. */
    default @Nullable LeafCertificate shownBy(String node) {
      return null;
    }

    default boolean isRevoked(String node, LeafCertificate certificate) {
      return false;
    }
  }

  /** A certificate whose chain lasts as long as itself. */
  public LeafCertificate(
      String name, String issuer, String serial, long issuedMillis, long expiresMillis) {
    this(name, issuer, serial, issuedMillis, expiresMillis, null);
  }

  /** Shortens the texts, so that an entry keeps to its limit. */
  public static LeafCertificate of(
      String name, String issuer, String serial, long issuedMillis, long expiresMillis) {
    return new LeafCertificate(
        shortened(name),
        shortened(issuer),
        PlainLine.of(serial, MAX_SERIAL_BYTES),
        issuedMillis,
        expiresMillis);
  }

  /** Returns a name as an entry has it. */
  public static String shortened(String name) {
    return PlainLine.of(name, MAX_NAME_BYTES);
  }

  public LeafCertificate below(@Nullable Intermediate ending) {
    return new LeafCertificate(name, issuer, serial, issuedMillis, expiresMillis, ending);
  }

  /** Returns when its chain ends, and so the access of the leaf. */
  public long endMillis() {
    return intermediate == null
        ? expiresMillis
        : Math.min(expiresMillis, intermediate.expiresMillis);
  }

  /** A tool may rotate an authority long before the certificates below it expire. */
  long shortestLifetimeMillis() {
    long own = expiresMillis - issuedMillis;
    return intermediate == null
        ? own
        : Math.min(own, intermediate.expiresMillis - intermediate.issuedMillis);
  }

  static LeafCertificate read(Value fields) {
    return new LeafCertificate(
        fields.text("name"),
        fields.text("issuer"),
        fields.text("serial"),
        fields.integer("issuedAt"),
        fields.integer("expiresAt"),
        fields.find("chainExpiresAt").isEmpty()
            ? null
            : new Intermediate(fields.integer("chainIssuedAt"), fields.integer("chainExpiresAt")));
  }

  Value toValue() {
    Map<String, Value> fields =
        new HashMap<>(
            Map.of(
                "name", Value.of(name),
                "issuer", Value.of(issuer),
                "serial", Value.of(serial),
                "issuedAt", Value.of(issuedMillis),
                "expiresAt", Value.of(expiresMillis)));
    if (intermediate != null) {
      fields.put("chainIssuedAt", Value.of(intermediate.issuedMillis));
      fields.put("chainExpiresAt", Value.of(intermediate.expiresMillis));
    }
    return Value.map(fields);
  }
}
