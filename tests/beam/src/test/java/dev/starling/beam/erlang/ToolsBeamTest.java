package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests tools that BEAM users try on any node: {@code erl_call}, remote shells, nameless nodes. */
@Tag("full")
class ToolsBeamTest {
  private static final String COOKIE = "tools-test";

  private int epmd;
  private Swarm jvm;

  @BeforeEach
  void start() throws IOException {
    epmd = Ports.free();
    // A short name, because nodes without a name have no long one.
    jvm = Swarm.builder().name("jvm@localhost").cookie(COOKIE).epmdPort(epmd).start();
  }

  @AfterEach
  void stop() {
    jvm.close();
  }

  private ProcessBuilder tool(String... command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmd));
    return builder;
  }

  private String run(String... command) {
    return Command.run(tool(command), Duration.ofSeconds(30));
  }

  /** The tool is a hidden node that takes the first message it receives for its answer. */
  @Test
  void erlCallGetsItsAnswer() throws Exception {
    String node = "jvm@localhost";
    for (int i = 0; i < 5; i++) {
      assertEquals(
          "#{}", run("erl_call", "-sname", node, "-c", COOKIE, "-a", "starling all [entity]"));
    }
    assertTrue(jvm.monitor().all().isEmpty(), "a tool is no member");
  }

  @Test
  void nodeWithoutANameGetsOne() throws Exception {
    String output =
        run(
            "erl",
            "-sname",
            "undefined",
            "-setcookie",
            COOKIE,
            "-noshell",
            "-eval",
            "true = net_kernel:connect_node('jvm@localhost'), io:format(\"~p ~p\", [node(),"
                + " rpc:call('jvm@localhost', starling, all, [entity])]), halt().");
    assertTrue(output.matches("'?[0-9a-z]+@[^ ]+ #\\{\\}"), output);
    Await.until(
        "the node is no longer a member",
        Duration.ofSeconds(10),
        () -> jvm.monitor().all().isEmpty());
  }

  @Test
  void remoteShellsSayThatThereIsNone() throws Exception {
    // The command script provides the terminal, without which erl starts no remote shell.
    String erl = "erl -sname r -setcookie " + COOKIE + " -remsh jvm@localhost";
    Process script = tool("script", "-qfc", erl, "/dev/null").redirectErrorStream(true).start();
    try {
      ProcessOutput output = ProcessOutput.of(script);
      Await.until(
          "the shell says that there is none",
          Duration.ofSeconds(30),
          () ->
              output.text().contains("jvm@localhost is a JVM node and has no Erlang shell")
                  || output.text().contains("a JVM node has no Erlang shell"));
    } finally {
      script.descendants().forEach(ProcessHandle::destroyForcibly);
      script.destroyForcibly();
    }
  }
}
