package dev.starling.beam.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * A stock {@code elixir} on a node of its own, without any library. It evaluates code and prints
 * results with {@code inspect}. Variables and modules remain for later code.
 */
public final class Elixir implements AutoCloseable {
  private static final String LOOP =
      """
      eval = fn eval, binding ->
        case IO.gets("") do
          :eof -> System.halt(0)
          line ->
            {tag, result, binding} =
              try do
                code = line |> String.trim() |> Base.decode64!()
                {value, binding} = Code.eval_string(code, binding)
                {:ok, value, binding}
              catch
                kind, reason -> {:error, {kind, reason, __STACKTRACE__}, binding}
              end
            text = inspect(result, limit: :infinity, printable_limit: :infinity, width: :infinity)
            IO.puts("\\n\\x01starling\\x01#{tag} #{text}")
            eval.(eval, binding)
        end
      end
      eval.(eval, [])
      """;

  private final Evaluator evaluator;

  private Elixir(ProcessBuilder builder) throws IOException {
    this.evaluator = new Evaluator(builder);
  }

  /** Starts {@code elixir --name NAME} and waits until it can evaluate code. */
  public static Elixir start(String name, String cookie, int epmdPort) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            List.of(
                "elixir",
                "--name",
                name,
                "--cookie",
                cookie,
                "--erl",
                "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}",
                "-e",
                LOOP));
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    Elixir elixir = new Elixir(builder);
    elixir.eval(":ok");
    return elixir;
  }

  /**
   * Evaluates code, which may have several lines, and returns the result; fails on an exception.
   */
  public String eval(String code) {
    return evaluator.eval(
        Base64.getEncoder().encodeToString(code.getBytes(StandardCharsets.UTF_8)));
  }

  /** Disconnects a node, and keeps it away with a wrong cookie until {@link #reconnect}. */
  public void refuse(String node) {
    eval("Node.set_cookie(:\"%1$s\", :wrong); Node.disconnect(:\"%1$s\")".formatted(node));
  }

  /**
   * Connects a refused node again. Each message for it starts a dial, and {@code Node.connect}
   * shares the result of one that is under way. So the first call may still use the wrong cookie.
   */
  public void reconnect(String node) {
    eval(
        """
        Node.set_cookie(:"%1$s", Node.get_cookie())
        true = Node.connect(:"%1$s") or Node.connect(:"%1$s")
        """
            .formatted(node));
  }

  /** Returns the last 1,000 lines of output other than results, mostly log lines. */
  public String output() {
    return evaluator.output();
  }

  /** Pauses the process, as a network partition does, until {@link #resume}. */
  public void stop() throws IOException, InterruptedException {
    evaluator.signal("-STOP");
  }

  public void resume() throws IOException, InterruptedException {
    evaluator.signal("-CONT");
  }

  @Override
  public void close() {
    evaluator.close();
  }
}
