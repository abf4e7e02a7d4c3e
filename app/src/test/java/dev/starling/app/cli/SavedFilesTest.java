package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Token;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.server.backup.BackupException;
import dev.starling.server.http.transport.Tokens;
import dev.starling.server.internal.BackupReader;
import dev.starling.swarm.StaleTokenException;
import dev.starling.swarm.internal.leader.FileFence;
import dev.starling.swarm.internal.security.RightsInFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Each kind of file means the same in each form that editors and shells save. */
@Tag("full")
class SavedFilesTest {
  @TempDir private Path folder;

  private final StringWriter warnings = new StringWriter();
  private final CommandLine starling = Cli.commandLine(Map.of()).setErr(new PrintWriter(warnings));

  private interface Check {
    void accept(Path file) throws IOException;
  }

  private void inEachForm(String text, boolean withComments, Check check) throws IOException {
    List<String> texts = new ArrayList<>(List.of(text, text + "\n", text + "\n\n"));
    if (withComments) {
      texts.add("# Büro\n\n  #old\n" + text + "\n# end");
      check.accept(save(("# Büro\n" + text.replace('\u00a0', ' ')).getBytes(ISO_8859_1)));
    }
    for (String each : texts) {
      for (String lineEnd : List.of("\n", "\r\n")) {
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE")) {
          for (String mark : charset.equals("UTF-8") ? List.of("", "\uFEFF") : List.of("\uFEFF")) {
            check.accept(
                save((mark + each.replace("\n", lineEnd)).getBytes(Charset.forName(charset))));
          }
        }
      }
    }
  }

  private Path save(byte[] content) throws IOException {
    return Files.write(folder.resolve("saved"), content);
  }

  private Path save(String text) throws IOException {
    return save(text.getBytes(UTF_8));
  }

  private Object parsed(String command, String argument, String option) {
    starling.parseArgs(command, argument);
    return starling.getSubcommands().get(command).getCommandSpec().findOption(option).getValue();
  }

  @Test
  void cookies() throws IOException {
    inEachForm("hush#1", true, file -> assertEquals(Cookie.of("hush#1"), Cookie.fromFile(file)));
    for (String doubtful : List.of("hush ", " hush", "\"hush\"", "hush # old")) {
      Cookie cookie = Cookie.fromFile(save(doubtful + "\n"));
      assertEquals(Cookie.of(doubtful), cookie);
      assertTrue(cookie.doubt().isPresent(), doubtful);
    }
    assertEquals(Optional.empty(), Cookie.of("#hush").doubt());
    assertEquals(Cookie.of("#hush"), Cookie.fromFile(save("#hush\n")));
  }

  @Test
  void tokens() throws IOException {
    inEachForm(
        " one#1 # the new one\ntwo\t",
        true,
        file -> {
          Tokens tokens = Tokens.inFile(file);
          assertTrue(tokens.contain("one#1") && tokens.contain("two"));
          assertFalse(tokens.contain("#old") || tokens.contain("old"));
          assertEquals("one#1", parsed("nodes", "--token-file=" + file, "--token-file"));
        });
    assertTrue(Tokens.inFile(save("#generated\n")).contain("#generated"));
  }

  @Test
  void rights() throws IOException {
    inEachForm(
        "a@* write, send # app\n\"b@*\": [WRITE, Send]\nc@*,write,send\nd@::\u00a0write\tsend",
        true,
        file -> {
          Rights rights = new RightsInFile(file).rights();
          for (String node : List.of("a@h", "b@h", "c@h", "d@::")) {
            assertEquals(Set.of(Right.WRITE, Right.SEND), rights.of(node), node);
          }
          assertEquals(Set.of(), rights.of("e@h"));
        });
  }

  @Test
  void options() throws IOException {
    inEachForm(
        "--cookie=hush\n  --hidden # why\n--down-after=\"1m\" # why",
        true,
        file -> assertEquals(Duration.ofMinutes(1), parsed("node", "@" + file, "--down-after")));
    assertEquals("", warnings.toString());
  }

  @Test
  void valuesInOptionFilesAreTextAlsoAfterANumberSign() throws IOException {
    for (String text : List.of("\n--data-dir=/d #Büro", "--data-dir\n#Büro")) {
      Path file = save(text.getBytes(ISO_8859_1));
      String error =
          assertThrows(
                  CommandLine.ParameterException.class,
                  () -> parsed("node", "@" + file, "--data-dir"))
              .getMessage();
      assertTrue(error.contains(file + ", line 2: is not text"), error);
    }
  }

  @Test
  void gossipSecretsKeepTheirMeaningOrCauseAWarning() throws IOException {
    String option = "--gossip-secret-file";
    inEachForm(
        "hush",
        false,
        file -> {
          warnings.getBuffer().setLength(0);
          boolean isPlain = parsed("node", option + "=" + file, option).equals("hush");
          assertEquals(isPlain, warnings.toString().isEmpty(), warnings.toString());
          assertFalse(warnings.toString().contains("hush"));
        });
    assertEquals("hush", parsed("node", option + "=" + save("hush\r\n".getBytes(UTF_16)), option));
    assertEquals("\uFEFFhush", parsed("node", option + "=" + save("\uFEFFhush"), option));
    assertTrue(warnings.toString().contains("the secret starts with a byte order mark"));
  }

  @Test
  void fences() throws IOException {
    inEachForm(
        "5.7.a@h",
        false,
        file -> {
          FileFence fence = new FileFence(file);
          fence.run(new Token(5, 7, "a@h"), () -> {});
          assertThrows(
              StaleTokenException.class, () -> fence.run(new Token(4, 7, "a@h"), () -> {}));
        });
  }

  @Test
  void backups() throws IOException {
    String lines =
        "{\"backup\":2,\"node\":\"ü😀@h\"}\n{\"kind\":\"counter\",\"name\":\"n\",\"value\":3}\n";
    CRC32C checksum = new CRC32C();
    checksum.update(lines.replace("\n", "").getBytes(UTF_8));
    String backup = lines + "{\"entries\":1,\"checksum\":" + checksum.getValue() + "}";
    inEachForm(backup, false, file -> assertEquals(1, entriesOf(file)));
    String withNull =
        "{\"backup\":1}\n{\"kind\":\"map\",\"name\":\"m\",\"key\":\"k\",\"value\":null}\n{\"entries\":1}";
    inEachForm(withNull, false, file -> assertEquals(1, entriesOf(file)));
    assertThrows(BackupException.class, () -> entriesOf(save("{\"backup\":10}\n{\"entries\":0}")));
    byte[] wide = backup.getBytes(UTF_16);
    assertThrows(
        BackupException.class, () -> entriesOf(save(Arrays.copyOf(wide, wide.length - 1))));
  }

  private static long entriesOf(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new BackupReader(in).read(new BackupReader.Content() {});
    }
  }

  @Test
  void errorsNameFileAndLineButNoSecret() throws IOException {
    Path file = save("\nhüsh-hush\n".getBytes(ISO_8859_1));
    for (String option :
        List.of(
            "@",
            "--cookie-file=",
            "--rights-file=",
            "--http-token-file=",
            "--gossip-secret-file=")) {
      String error =
          Run.of("node", "--http=off", "--name=t@127.0.0.1", "--strategy=none", option + file)
              .err();
      assertTrue(error.contains(file + ", line 2: is not text"), error);
      assertFalse(error.contains("hush"), error);
    }
  }

  @Test
  void oversizedInputIsRefusedWithASmallHeap() throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                OversizedInput.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(3, TimeUnit.MINUTES), Files.readString(output));
      assertEquals(0, process.exitValue(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }
}
