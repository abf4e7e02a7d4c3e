package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.erldist.internal.Causes;
import dev.starling.server.backup.BackupException;
import dev.starling.server.backup.BackupReader;
import dev.starling.server.backup.BackupWriter;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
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
          + " read it. \"starling restore\" brings the data back."
    })
public final class BackupCommand extends AppCommand {
  @Parameters(paramLabel = "FILE", description = "File to write. Replaced once all data is there.")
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
      Path temporary = createTemporary();
      try {
        ProgressLine progress = new ProgressLine(err(), System::nanoTime);
        // Earlier releases ignore the parameter, and answer in format 1.
        client
            .client()
            .download(
                "/api/v1/backup?format="
                    + BackupWriter.FORMAT
                    + (incomplete ? "&incomplete=true" : ""),
                temporary,
                bytes -> progress.report(() -> "received " + ProgressLine.mebibytes(bytes)));
        String content = check(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        out().println("saved " + content + " in " + file);
      } finally {
        Files.deleteIfExists(temporary);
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

  /** Reads the file as a restore would, forces it to the disk, and describes its content. */
  private static String check(Path saved) throws IOException {
    try (FileChannel channel =
        FileChannel.open(saved, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      channel.force(true);
      BackupReader backup = new BackupReader(Channels.newInputStream(channel));
      long entries = backup.read(new BackupReader.Content() {});
      return entries + " entries of " + Printable.of(backup.node());
    }
  }
}
