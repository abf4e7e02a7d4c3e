package dev.starling.erldist.certificate;

import dev.starling.erldist.callback.InputFiles;
import dev.starling.erldist.internal.AuthoritiesInPem;
import dev.starling.erldist.internal.Causes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Where the key and the certificates of a node come from. Methods may block. */
sealed interface KeySource {
  record Keys(KeyPairWithChain own, List<X509Certificate> authorities, Revocations revoked) {}

  /** Returns what messages call this source. */
  String name();

  Keys read() throws IOException;

  /** Returns the revocations that can be read, also if {@link #read} fails. */
  Revocations revocations();

  boolean canBeReadAgain();

  /** Returns a value that differs from earlier ones if the content has changed. */
  Object version() throws IOException;

  /** PEM files. */
  record InFiles(Path certificate, Path key, Path authorities) implements KeySource {
    @Override
    public String name() {
      return certificate.toString();
    }

    @Override
    public Keys read() throws IOException {
      KeyPairWithChain own = KeyPairWithChain.read(certificate, key);
      PemFile trusted = new PemFile(authorities);
      return new Keys(own, trusted.certificates(), trusted.revocations());
    }

    @Override
    public Revocations revocations() {
      try {
        return new PemFile(authorities).revocations();
      } catch (IOException e) {
        return Revocations.NONE;
      }
    }

    @Override
    public boolean canBeReadAgain() {
      return Stream.of(certificate, key, authorities).noneMatch(InputFiles::isPipe);
    }

    @Override
    public Object version() throws IOException {
      List<Object> versions = new ArrayList<>();
      for (Path file : List.of(certificate, key, authorities)) {
        if (Files.exists(file)) {
          BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
          versions.add(
              List.of(
                  now.lastModifiedTime(),
                  now.size(),
                  String.valueOf(now.fileKey()),
                  Files.isReadable(file)));
        }
      }
      return versions;
    }
  }

  /** Key stores of the program. */
  record InStores(
      Supplier<KeyStore.PrivateKeyEntry> own, Supplier<List<X509Certificate>> authorities)
      implements KeySource {
    @Override
    public String name() {
      return "the key store";
    }

    @Override
    public Keys read() throws IOException {
      return read(revocationsIn(pem()));
    }

    @Override
    public Revocations revocations() {
      try {
        return revocationsIn(pem());
      } catch (IOException e) {
        return Revocations.NONE;
      }
    }

    private byte[] pem() throws IOException {
      return authorities instanceof AuthoritiesInPem source ? source.pem() : new byte[0];
    }

    private static Revocations revocationsIn(byte[] pem) throws IOException {
      return new PemFile(Path.of("truststore"), pem).revocations();
    }

    private Keys read(Revocations revoked) throws IOException {
      try {
        KeyStore.PrivateKeyEntry entry = own.get();
        List<X509Certificate> chain =
            Stream.of(entry.getCertificateChain()).map(X509Certificate.class::cast).toList();
        return new Keys(
            new KeyPairWithChain(entry.getPrivateKey(), chain),
            List.copyOf(authorities.get()),
            revoked);
      } catch (RuntimeException e) {
        throw new IOException(Causes.describe(e), e);
      }
    }

    @Override
    public boolean canBeReadAgain() {
      return true;
    }

    @Override
    public Object version() throws IOException {
      Keys keys = read(Revocations.NONE);
      return List.of(keys.own().chain(), keys.authorities(), ByteBuffer.wrap(pem()));
    }
  }
}
