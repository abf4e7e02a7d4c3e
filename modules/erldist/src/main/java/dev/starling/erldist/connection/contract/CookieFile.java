package dev.starling.erldist.connection.contract;

import dev.starling.erldist.input.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and creates cookie files by the rules of {@code auth.erl}. */
final class CookieFile {
  private static final String NAME = ".erlang.cookie";
  private static final int RANDOM_LETTERS = 20;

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
    TextFile.Line line = onlyLine(file);
    if (!line.text().chars().allMatch(c -> c >= ' ' && c <= '~')) {
      throw line.problem("a cookie is printable ASCII, without tabs or invisible characters");
    }
    try {
      return Cookie.of(line.text());
    } catch (IllegalArgumentException e) {
      throw line.problem(String.valueOf(e.getMessage()));
    }
  }

  /** As for Erlang, blanks belong to the cookie, and a single line is never a comment. */
  private static TextFile.Line onlyLine(Path file) throws IOException {
    List<TextFile.Line> all = TextFile.read(file, TextFile.MAX_SECRET_BYTES).lines();
    List<TextFile.Line> lines = all.stream().filter(line -> !line.text().isBlank()).toList();
    if (lines.size() > 1) {
      lines = lines.stream().filter(line -> !line.text().strip().startsWith("#")).toList();
    } else if (lines.isEmpty() && !all.isEmpty()) {
      lines = all.subList(0, 1);
    }
    if (lines.isEmpty()) {
      throw new IOException(file + " contains no cookie");
    }
    if (lines.size() > 1) {
      throw lines.get(1).problem("a cookie file has only one line besides comments");
    }
    return lines.get(0);
  }

  private static Path directory(@Nullable String fromEnvironment, Path otherwise) {
    return fromEnvironment == null || fromEnvironment.isEmpty()
        ? otherwise
        : Path.of(fromEnvironment);
  }

  private static void checkAccess(Path file) throws IOException {
    // Orchestrators mount secrets with other modes. Erlang checks only its own file.
    if (!file.endsWith(NAME) || Files.notExists(file) || !isPosix(file)) {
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
