package dev.starling.app.cli.admin;

import dev.starling.erldist.certificate.KeyPairWithChain;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.certificate.PrivateAuthority.Missing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Says which files a node needs for its new certificate. The directory does not know which of the
 * earlier files have reached the node, so each certificate that it could still use counts.
 */
final class FilesToCopy {
  private final PrivateAuthority authority;
  private final String name;
  private final boolean keptKey;
  private final Missing missing;
  private final boolean copiesKey;

  FilesToCopy(PrivateAuthority authority, String name, boolean keptKey, Missing missing) {
    this.authority = authority;
    this.name = name;
    this.keptKey = keptKey;
    this.missing = missing;
    this.copiesKey = missing.key() && (!keptKey || keyFileFits());
  }

  /** The key may be only on the node, and a file of its name may hold another one. */
  private boolean keyFileFits() {
    try {
      KeyPairWithChain.read(authority.certificate(name), authority.key(name));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  String list() {
    return (missing.key() || missing.authority() ? "" : "only ")
        + (missing.authority() ? authority.certificate() + " and " : "")
        + (copiesKey ? authority.key(name) + " and " : "")
        + authority.certificate(name);
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (missing.key() && !keptKey) {
      warnings.add(
          "warning: %s had a certificate, and now has a new key; copy both %s and %s to that node. --keep-key renews without a new key"
              .formatted(name, authority.key(name), authority.certificate(name)));
    } else if (copiesKey) {
      warnings.add(
          "warning: %s has had another key; if the node still has that one, it does not start with %s unless you also copy %s"
              .formatted(name, authority.certificate(name), authority.key(name)));
    } else if (missing.key()) {
      warnings.add(
          "warning: %s has had another key; if the node has that one, it does not start with %s. The right key is not in %s"
              .formatted(name, authority.certificate(name), authority.key(name)));
    }
    if (missing.authority()) {
      warnings.add(
          "warning: %s has had another authority; the node does not start with %s unless you have copied %s first"
              .formatted(name, authority.certificate(name), authority.certificate()));
    }
    return warnings;
  }
}
