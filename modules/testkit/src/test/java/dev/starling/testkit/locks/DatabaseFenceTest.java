package dev.starling.testkit.locks;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.testkit.VirtualSwarm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the statements of the guide on a PostgreSQL server that listens only in its own folder. */
@Tag("long")
class DatabaseFenceTest {
  private static final Path GUIDE = Path.of("..", "..", "docs", "guides", "leadership.md");

  @Test
  void aSuspendedHolderCannotWriteAfterTheNextOne(@TempDir Path folder) throws Exception {
    File[] versions = new File("/usr/lib/postgresql").listFiles();
    assumeTrue(
        versions != null && versions.length > 0,
        "the recipe for databases, because this package is missing: postgresql");
    Postgres database = new Postgres(versions[0].toPath().resolve("bin"), folder);
    String guide = Files.readString(GUIDE);
    int begin = guide.indexOf("CREATE TABLE fences");
    String[] recipe = guide.substring(begin, guide.indexOf("```", begin)).split(";", -1);

    VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
    swarm.add("a", "b", "c", "d");
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(20));
    swarm.start("d");
    swarm.advance(ofSeconds(20));

    database.start();
    try {
      database.sql(recipe[0] + "; CREATE TABLE orders (writer text)");
      Token first = swarm.node("d").lock("order").acquire(ofMinutes(1)).token();
      database.write(recipe[1], first, "first");
      database.write(recipe[1], first, "first again");
      swarm.stop("d");
      Token second = swarm.node("b").lock("order").acquire(ofMinutes(1)).token();
      assertEquals(first.term(), second.term());
      database.write(recipe[1], second, "second");
      swarm.resume("d");
      database.write(recipe[1], first, "late");
      database.write(recipe[1], second, "second again");
      assertEquals(
          List.of("first", "first again", "second", "second again"),
          database.sql("SELECT writer FROM orders ORDER BY writer").lines().toList());
    } finally {
      database.stop();
    }
  }

  private record Postgres(Path programs, Path folder) {
    void start() throws IOException, InterruptedException {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
      run("initdb", "-D", "data", "-A", "trust", "--no-sync", "--no-locale");
      String options = "-c listen_addresses= -c fsync=off -k " + folder;
      run("pg_ctl", "-D", "data", "-l", "log", "-o", options, "-w", "start");
    }

    void stop() throws IOException, InterruptedException {
      run("pg_ctl", "-D", "data", "-m", "immediate", "-w", "stop");
    }

    /** One transaction, which goes on only if the fence has changed a row. */
    void write(String fence, Token token, String text) throws IOException, InterruptedException {
      String bound = fence.replace("?, ?", "'order', '" + token.sortable() + "'");
      sql(
          "DO $$ BEGIN %s; IF FOUND THEN INSERT INTO orders VALUES ('%s'); END IF; END $$"
              .formatted(bound, text));
    }

    String sql(String statement) throws IOException, InterruptedException {
      return run("psql", "-XAt", "-h", folder.toString(), "-d", "postgres", "-c", statement);
    }

    private String run(String program, String... arguments)
        throws IOException, InterruptedException {
      List<String> command = new ArrayList<>();
      if ("root".equals(System.getProperty("user.name"))) {
        // The server refuses to run as root.
        command.addAll(
            List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
      }
      command.add(programs.resolve(program).toString());
      command.addAll(List.of(arguments));
      Process process =
          new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(process.waitFor() == 0, output);
      return output;
    }
  }
}
