package dev.starling.erldist.connection;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and creates cookie files by the rules of {@code auth.erl}. */
final class CookieFile {
  private static final String NAME = ".erlang.cookie";
  private static final int RANDOM_LETTERS = 20;

  /** Enough for a cookie and its line breaks. A larger file is not a cookie file. */
  private static final int MAX_BYTES = 1_024;

  private static final Set<PosixFilePermission> OWNER_MAY_READ =
      EnumSet.of(PosixFilePermission.OWNER_READ);
  private static final Set<PosixFilePermission> OWNER_ONLY =
      EnumSet.of(
          PosixFilePermission.OWNER_READ,
          PosixFilePermission.OWNER_WRITE,
          PosixFilePermission.OWNER_EXECUTE);

  private CookieFile() {}

  static Path ofUser(Map<String, String> environment, Path systemHome) throws IOException {
    Path home = directory(environment.get("HOME"), systemHome);
    Path configuration = directory(environment.get("XDG_CONFIG_HOME"), home.resolve(".config"));
    Path file = home.resolve(NAME);
    Path second = configuration.resolve("erlang").resolve(NAME);
    if (Files.notExists(file) && Files.exists(second)) {
      return second;
    }
    if (Files.notExists(file)) {
      create(file);
    }
    return file;
  }

  static Cookie read(Path file) throws IOException {
    checkAccess(file);
    byte[] content;
    try (var in = Files.newInputStream(file)) {
      content = in.readNBytes(MAX_BYTES + 1);
    } catch (IOException e) {
      throw new IOException("cookie file " + file + " cannot be read: " + Causes.describe(e), e);
    }
    if (content.length > MAX_BYTES) {
      throw new IOException(
          "cookie file "
              + file
              + " has more than "
              + MAX_BYTES
              + " bytes: it is not a cookie file");
    }
    int end = 0;
    while (end < content.length && content[end] >= ' ' && content[end] <= '~') {
      end++;
    }
    for (int i = end; i < content.length; i++) {
      if (content[i] != '\n' && content[i] != '\r' && content[i] != ' ') {
        throw new IOException(
            "cookie file "
                + file
                + " has byte "
                + (content[i] & 0xff)
                + " at offset "
                + i
                + ": a cookie is one line of printable ASCII");
      }
    }
    try {
      return Cookie.of(new String(content, 0, end, StandardCharsets.US_ASCII));
    } catch (IllegalArgumentException e) {
      throw new IOException("cookie file " + file + ": " + e.getMessage(), e);
    }
  }

  private static Path directory(@Nullable String fromEnvironment, Path otherwise) {
    return fromEnvironment == null || fromEnvironment.isEmpty()
        ? otherwise
        : Path.of(fromEnvironment);
  }

  private static void checkAccess(Path file) throws IOException {
    if (Files.notExists(file)) {
      throw new NoSuchFileException("cookie file " + file + " does not exist");
    }
    // Orchestrators mount secrets with other modes. Erlang checks only its own file.
    if (!file.endsWith(NAME) || !isPosix(file)) {
      return;
    }
    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
    if (!OWNER_ONLY.containsAll(permissions)) {
      throw new IOException(
          "cookie file "
              + file
              + " must be accessible by its owner only (mode 0400), but has "
              + PosixFilePermissions.toString(permissions));
    }
  }

  /**
   * Creates the file atomically, with its content and mode in place. Nodes that start at the same
   * time therefore all read the same cookie.
   */
  private static void create(Path file) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      throw new IOException(
          "cannot create cookie file "
              + file
              + ", because its folder does not exist; set HOME, or configure a cookie");
    }
    if (!Files.isWritable(directory)) {
      throw new IOException(
          "cannot create cookie file "
              + file
              + ", because its folder is not writable; set HOME, or configure a cookie");
    }
    FileAttribute<?>[] attributes =
        isPosix(directory)
            ? new FileAttribute<?>[] {
              PosixFilePermissions.asFileAttribute(
                  EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE))
            }
            : new FileAttribute<?>[0];
    Path complete = Files.createTempFile(directory, NAME, ".new", attributes);
    try {
      Files.writeString(complete, randomLetters(), StandardCharsets.US_ASCII);
      if (isPosix(complete)) {
        Files.setPosixFilePermissions(complete, OWNER_MAY_READ);
      }
      Files.createLink(file, complete);
    } catch (FileAlreadyExistsException e) {
      // Another node created the file first; its cookie is used.
    } finally {
      Files.delete(complete);
    }
  }

  private static boolean isPosix(Path path) throws IOException {
    return Files.getFileStore(path).supportsFileAttributeView("posix");
  }

  private static String randomLetters() {
    SecureRandom random = new SecureRandom();
    StringBuilder letters = new StringBuilder(RANDOM_LETTERS);
    for (int i = 0; i < RANDOM_LETTERS; i++) {
      letters.append((char) ('A' + random.nextInt('Z' - 'A' + 1)));
    }
    return letters.toString();
  }
}
