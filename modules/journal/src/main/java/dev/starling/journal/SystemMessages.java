package dev.starling.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Translates the errors of a disk back to English. The JDK reports them without their number, only
 * with the message of the C library, and glibc translates that. A quota or a stale handle cannot be
 * caused for comparison, so this class looks the messages up in the catalogs of glibc.
 */
final class SystemMessages {
  static final String IO_ERROR = "input/output error";
  static final String NO_SPACE = "no space left";
  static final String QUOTA = "quota exceeded";
  static final String TOO_LARGE = "file too large";
  static final String READ_ONLY = "read-only file system";
  static final String STALE = "stale file handle";

  private static final List<String> KNOWN =
      List.of(IO_ERROR, NO_SPACE, QUOTA, TOO_LARGE, READ_ONLY, STALE);
  private static final List<String> CATALOGS =
      List.of("/usr/share/locale", "/usr/share/locale-langpack");
  private static final Pattern LANGUAGE = Pattern.compile("(?:^|:)([a-z]{2,3})");

  /** The header of a catalog has these words: magic, revision, count, originals, translations. */
  private static final int MAGIC = 0x950412de;

  private static final int COUNT_AT = 8;
  private static final int ORIGINALS_AT = 12;
  private static final int TRANSLATIONS_AT = 16;
  private static final int ENTRY_BYTES = 8;

  /** English messages by their translations. Read at the first error. */
  private static final Map<String, String> ENGLISH = read(System.getenv());

  private SystemMessages() {}

  /** Returns the reason of a failure in lower case, and in English if it is a constant above. */
  static String of(IOException failure) {
    String reason =
        String.valueOf(
            failure instanceof FileSystemException named
                ? named.getReason()
                : failure.getMessage());
    for (Map.Entry<String, String> known : ENGLISH.entrySet()) {
      if (reason.contains(known.getKey())) {
        return known.getValue();
      }
    }
    return reason.toLowerCase(Locale.ROOT);
  }

  /** Reads the catalogs of all languages that these variables name. */
  private static Map<String, String> read(Map<String, String> environment) {
    Map<String, String> english = new HashMap<>();
    Stream.of("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")
        .map(variable -> environment.getOrDefault(variable, ""))
        .flatMap(value -> LANGUAGE.matcher(value).results())
        .map(match -> match.group(1))
        .distinct()
        .forEach(language -> CATALOGS.forEach(root -> read(Path.of(root), language, english)));
    return english;
  }

  private static void read(Path root, String language, Map<String, String> english) {
    try (DirectoryStream<Path> regions = Files.newDirectoryStream(root, language + "{,_*,@*}")) {
      for (Path region : regions) {
        Path catalog = region.resolve("LC_MESSAGES/libc.mo");
        if (Files.isRegularFile(catalog)) {
          read(ByteBuffer.wrap(Files.readAllBytes(catalog)), english);
        }
      }
    } catch (IOException | RuntimeException e) {
      // Without a usable catalog, glibc does not translate either.
    }
  }

  private static void read(ByteBuffer catalog, Map<String, String> english) {
    if (catalog.getInt(0) != MAGIC) {
      catalog.order(ByteOrder.LITTLE_ENDIAN);
    }
    for (int entry = 0; entry < catalog.getInt(COUNT_AT); entry++) {
      String original = text(catalog, ORIGINALS_AT, entry).toLowerCase(Locale.ROOT);
      if (KNOWN.stream().anyMatch(original::contains)) {
        english.put(text(catalog, TRANSLATIONS_AT, entry), original);
      }
    }
  }

  /** An entry of a table is the length and the position of a text. */
  private static String text(ByteBuffer catalog, int tableAt, int entry) {
    int at = catalog.getInt(tableAt) + entry * ENTRY_BYTES;
    ByteBuffer text = catalog.slice(catalog.getInt(at + Integer.BYTES), catalog.getInt(at));
    return StandardCharsets.UTF_8.decode(text).toString();
  }
}
