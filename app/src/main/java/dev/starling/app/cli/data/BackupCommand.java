package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.erldist.input.TypedValues;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.WholeFiles;
import dev.starling.server.backup.BackupException;
import dev.starling.server.internal.BackupReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "backup",
    description = {
      "Saves all shared data of a running node in a file: entities, waypoints, annotations, maps,"
          + " sets and counters.",
      "The file has one line of JSON for each entry, and the history of the data. Only its owner can"
          + " read it. \"starling restore\" brings the data back.",
      "The data first goes to starling-backup.….part in the same folder, which stays only after"
          + " kill -9 or a power cut. A link to a file is replaced, too. A block device is refused,"
          + " and so is a link to a file descriptor of a regular file, except standard output."
          + " /dev/stdout counts as -, and ./- is a file. Messages go to standard error when the"
          + " data goes to standard output, and the JVM's own output always does."
    })
public final class BackupCommand extends AppCommand {
  @Parameters(
      paramLabel = "FILE",
      description =
          "File to write, which is replaced once all data is there. - is standard output. That, a pipe"
              + " or a character device gets the data as it arrives, so check the exit code.")
  private Path file = Path.of("");

  @Option(
      names = "--incomplete",
      description =
          "Also saves a node that has begun empty and still waits for its data. Otherwise such a"
              + " node refuses, and FILE stays as it is.")
  private boolean incomplete;

  @Mixin private final ClientOptions client = new ClientOptions();

  @Override
  public Integer call() throws NotReachableException, ApiException {
    try {
      switch (BackupTarget.of(file)) {
        case FILE -> out().println("saved " + replaceFile() + " in " + file);
        case STREAM -> {
          try (OutputStream pipe = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
            out().println("wrote " + stream(pipe, file.toString()) + " to " + file);
          }
        }
        case STANDARD_OUTPUT -> {
          // The text writer would change some characters, and with them the checksum.
          String content = stream(new FileOutputStream(FileDescriptor.out), "standard output");
          err().println("wrote " + content + " to standard output");
        }
      }
    } catch (BackupException e) {
      throw new ApiException("the response of " + client.url() + " " + e.getMessage());
    } catch (IOException e) {
      err().println("starling backup: " + Causes.describe(e));
      return ExitCode.FAILED;
    }
    out().flush();
    return ExitCode.DONE;
  }

  private String request() {
    return "/api/v1/backup" + (incomplete ? "?incomplete=true" : "");
  }

  private LongConsumer progress() {
    ProgressLine progress = new ProgressLine(err(), System::nanoTime);
    return bytes -> progress.report(() -> "received " + TypedValues.sizeText(bytes));
  }

  /** Returns a description of the content. */
  private String replaceFile() throws IOException, NotReachableException, ApiException {
    Path temporary = createTemporary();
    temporary.toFile().deleteOnExit(); // A signal skips the finally block.
    try {
      client.client().download(request(), temporary, progress());
      String content = check(temporary);
      WholeFiles.replace(file, temporary);
      return content;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Passes the backup on while it checks it. Returns a description of the content. */
  private String stream(OutputStream target, String name)
      throws NotReachableException, ApiException {
    StringBuilder content = new StringBuilder();
    client
        .client()
        .read(
            request(),
            body -> {
              String why;
              try {
                content.append(check(new CopiedInput(body, target, progress())));
                return;
              } catch (BackupException e) {
                why = "the response of " + client.url() + " " + e.getMessage();
              } catch (IOException e) {
                why = "the response of " + client.url() + " broke off: " + Causes.describe(e);
              } catch (UncheckedIOException e) {
                why = "cannot write: " + Causes.describe(e);
              }
              throw new ApiException(name + " has not received a usable backup: " + why);
            });
    return content.toString();
  }

  /** Copies what is read. A failure of the copy is unchecked. */
  private static final class CopiedInput extends InputStream {
    private final InputStream in;
    private final OutputStream copy;
    private final LongConsumer copied;
    private long total;

    CopiedInput(InputStream in, OutputStream copy, LongConsumer copied) {
      this.in = in;
      this.copy = copy;
      this.copied = copied;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = in.read(into, offset, length);
      if (count > 0) {
        try {
          copy.write(into, offset, count);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        total += count;
        copied.accept(total);
      }
      return count;
    }
  }

  /** Creates a file beside the final one that only its owner can read. */
  private Path createTemporary() throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null || Files.isDirectory(file)) {
      throw new IOException(
          file + " is a folder; name a file, such as " + file.resolve("starling.backup"));
    }
    if (!Files.isDirectory(folder)) {
      throw new IOException("cannot write " + file + ": there is no folder " + folder);
    }
    try {
      return Files.createTempFile(folder, "starling-backup.", ".part");
    } catch (IOException e) {
      throw new IOException(
          "cannot write " + file + ": no file can be created in " + folder + reasonOf(e));
    }
  }

  /** Leaves out the name of the temporary file. */
  private static String reasonOf(IOException failure) {
    if (failure instanceof AccessDeniedException) {
      return " (permission denied)";
    }
    return failure instanceof FileSystemException known && known.getReason() != null
        ? " (" + known.getReason() + ")"
        : "";
  }

  /** Reads the file as a restore would, and describes its content. */
  private static String check(Path saved) throws IOException {
    try (InputStream in = Files.newInputStream(saved)) {
      return check(in);
    }
  }

  private static String check(InputStream saved) throws IOException {
    BackupReader backup = new BackupReader(saved);
    long entries = backup.read(new BackupReader.Content() {});
    return entries + " entries of " + Printable.of(backup.node());
  }
}
