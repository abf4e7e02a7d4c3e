package dev.starling.app.crypto;

import dev.starling.erldist.internal.Causes;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;

/**
 * Loads the Amazon Corretto Crypto Provider, which the build has unpacked for each platform.
 *
 * <p>It is on no class path, so the class archive and the programs that use the folder {@code lib}
 * do not see it. Its native library is loaded where it lies. By itself, the provider would copy it
 * to the temporary folder, which may not allow programs, and where a crash would leave it behind.
 */
final class CorrettoLoader extends URLClassLoader {
  private static final String PACKAGE = "com.amazon.corretto.crypto.provider";

  /** Makes the provider ask {@link #findLibrary}. */
  private static final String NO_COPY = PACKAGE + ".useExternalLib";

  private final Path classes;

  private CorrettoLoader(Path classes) throws IOException {
    super(new URL[] {classes.toUri().toURL()}, null);
    this.classes = classes;
  }

  /** Returns the provider, after it has passed its self-tests. Does not install it. */
  static Provider load(Path folder) throws IOException {
    Path classes =
        folder.resolve(PlatformDependent.normalizedOs() + "-" + PlatformDependent.normalizedArch());
    if (!Files.isDirectory(classes)) {
      throw new IOException("there is no " + classes);
    }
    requireGlibc(Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1));
    boolean isOurs = System.getProperties().putIfAbsent(NO_COPY, "true") == null;
    try {
      return new CorrettoLoader(classes).provider();
    } finally {
      if (isOurs) {
        System.clearProperty(NO_COPY);
      }
    }
  }

  /** With a compatibility layer, musl would load the library, which may then crash the JVM. */
  static void requireGlibc(String mappedFiles) throws IOException {
    if (mappedFiles.contains("/ld-musl-")) {
      throw new IOException("it needs glibc, and this system has musl");
    }
  }

  private Provider provider() throws IOException {
    try {
      Class<?> type = loadClass(PACKAGE + ".AmazonCorrettoCryptoProvider");
      Provider provider = (Provider) type.getField("INSTANCE").get(null);
      if (type.getMethod("getLoadingError").invoke(provider) instanceof Throwable error) {
        // The provider attaches the system's reason to an error of its own.
        Throwable[] reasons = error.getSuppressed();
        throw new IOException(Causes.describe(reasons.length == 0 ? error : reasons[0]));
      }
      type.getMethod("assertHealthy").invoke(provider);
      return provider;
    } catch (InvocationTargetException e) {
      throw new IOException("its self-tests fail: " + e.getCause(), e);
    } catch (ReflectiveOperationException e) {
      throw new IOException(classes + " is incomplete: " + e, e);
    }
  }

  @Override
  protected String findLibrary(String name) {
    Path folder = classes.resolve(PACKAGE.replace('.', '/'));
    return folder.resolve(System.mapLibraryName(name)).toAbsolutePath().toString();
  }
}
