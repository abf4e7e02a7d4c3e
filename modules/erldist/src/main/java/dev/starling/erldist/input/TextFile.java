package dev.starling.erldist.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/**
 * A text file as editors and shells save it: in UTF-8, or in the encoding that its byte order mark
 * names, and with any line ends. Each reader states a size limit, so a wrong or endless file is
 * refused quickly.
 *
 * <p>The message of each exception starts with the name of the file. It never quotes the content,
 * which may be secret.
 */
public final class TextFile {
  /** The limit for files with secrets. */
  public static final int MAX_SECRET_BYTES = 64 << 10;

  /** The limit for other files with settings, and for certificates. */
  public static final int MAX_BYTES = 1 << 20;

  /** Why a file is refused that has zero bytes, or bytes that are invalid in its encoding. */
  public static final String NOT_TEXT =
      "is not text in UTF-8, or in UTF-16 with a byte order mark; save the file as UTF-8";

  /** Stands for bytes that are invalid in the encoding. Unicode assigns no character to it. */
  private static final String UNDECODED = "\uFFFF";

  /** Files that were concatenated have a mark at the start of each part. */
  private static final Pattern MARKS = Pattern.compile("(?m)^\uFEFF+");

  private final String name;
  private final String text;

  private TextFile(String name, String text) {
    this.name = name;
    this.text = text;
  }

  /** A line without its end. The first has the number 1. */
  public record Line(String file, int number, String text) {
    /** Returns the file and the line number, for messages. */
    public String origin() {
      return file + ", line " + number;
    }

    /** Returns an exception that names this line. */
    public IOException problem(String reason) {
      return new IOException(origin() + ": " + reason);
    }

    /** Throws if a part of this line has bytes that are not text, which only a comment may have. */
    public void requireText(String part) throws IOException {
      if (!isText(part)) {
        throw problem(NOT_TEXT);
      }
    }

    @Override
    public String toString() {
      return origin();
    }
  }

  /** Reads a file or a pipe. Blocks. */
  public static TextFile read(Path file, int maxBytes) throws IOException {
    return of(file.toString(), bytes(file, maxBytes));
  }

  /** Reads a stream to its end, and leaves it open. Blocks. */
  public static TextFile read(String name, InputStream in, int maxBytes) throws IOException {
    return of(name, bytes(name, in, maxBytes));
  }

  /** Decodes the content of a file. */
  public static TextFile of(String name, byte[] content) throws IOException {
    BOMInputStream in = afterMark(new ByteArrayInputStream(content));
    String text =
        charsetOf(in)
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(UNDECODED)
            .decode(ByteBuffer.wrap(in.readAllBytes()))
            .toString();
    return new TextFile(name, MARKS.matcher(text).replaceAll(""));
  }

  /**
   * Returns a text of any length in UTF-8, without a byte order mark. Blocks until its first bytes
   * have arrived. UTF-8 passes unchecked; for other invalid bytes, reading throws a {@link
   * java.nio.charset.CharacterCodingException}.
   */
  @SuppressWarnings("deprecation") // A program may bring a Commons IO that has no builders.
  public static InputStream toUtf8(InputStream text) throws IOException {
    BOMInputStream in = afterMark(text);
    Charset charset = charsetOf(in);
    return charset.equals(UTF_8)
        ? in
        : new ReaderInputStream(new InputStreamReader(in, charset.newDecoder()), UTF_8);
  }

  @SuppressWarnings("deprecation") // As above.
  private static BOMInputStream afterMark(InputStream in) throws IOException {
    return new BOMInputStream(
        in,
        ByteOrderMark.UTF_8,
        ByteOrderMark.UTF_16LE,
        ByteOrderMark.UTF_16BE,
        ByteOrderMark.UTF_32LE,
        ByteOrderMark.UTF_32BE);
  }

  private static Charset charsetOf(BOMInputStream in) throws IOException {
    return in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : UTF_8;
  }

  /** Reads a file that may be binary. Blocks. */
  public static byte[] bytes(Path file, int maxBytes) throws IOException {
    try (InputStream in = open(file)) {
      return bytes(file.toString(), in, maxBytes);
    }
  }

  private static byte[] bytes(String name, InputStream in, int maxBytes) throws IOException {
    byte[] content;
    try {
      content = in.readNBytes(maxBytes + 1);
    } catch (IOException e) {
      throw new IOException(name + " cannot be read: " + e.getMessage(), e);
    }
    if (content.length > maxBytes) {
      throw new IOException(
          name + " is too large: it has more than " + TypedValues.sizeText(maxBytes));
    }
    return content;
  }

  /** Opens a file that is too large for the memory; see {@link #toUtf8}. */
  public static InputStream open(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory, not a file");
    }
    try {
      return Files.newInputStream(file);
    } catch (NoSuchFileException e) {
      String hint =
          Doubts.aboutPath(file.toString()).map(doubt -> "; its name " + doubt).orElse("");
      throw new NoSuchFileException(null, null, file + " does not exist" + hint);
    } catch (AccessDeniedException e) {
      throw new IOException(file + " cannot be read: permission denied", e);
    } catch (FileSystemException e) {
      throw new IOException(file + " cannot be read: " + e.getReason(), e);
    }
  }

  /**
   * Returns the whole text without byte order marks. Line ends are unchanged.
   *
   * @throws IOException if a line is not text
   */
  public String text() throws IOException {
    if (!isText(text)) {
      for (Line line : split()) {
        line.requireText(line.text());
      }
    }
    return text;
  }

  /** Returns the text with U+FFFD for invalid bytes, for formats that ignore parts of a file. */
  public String lenientText() {
    return text.replace(UNDECODED, "\uFFFD");
  }

  /**
   * Returns all lines.
   *
   * @throws IOException if a line is not text; comments may be in any encoding
   */
  public List<Line> lines() throws IOException {
    List<Line> lines = split();
    for (Line line : lines) {
      line.requireText(line.text().contains("\0") ? line.text() : withoutComment(line).text());
    }
    return lines;
  }

  /**
   * Returns the lines with content, without comments and surrounding blanks. A comment starts with
   * a {@code #} at the start of a line or after a blank.
   *
   * @throws IOException as for {@link #lines}
   */
  public List<Line> entries() throws IOException {
    return lines().stream()
        .map(TextFile::withoutComment)
        .filter(line -> !line.text().isEmpty())
        .toList();
  }

  private List<Line> split() {
    List<Line> lines = new ArrayList<>();
    text.lines().forEach(line -> lines.add(new Line(name, lines.size() + 1, line)));
    return lines;
  }

  private static Line withoutComment(Line line) {
    return new Line(line.file(), line.number(), TypedValues.withoutComment(" " + line.text()));
  }

  private static boolean isText(String text) {
    return !text.contains(UNDECODED) && !text.contains("\0");
  }
}
