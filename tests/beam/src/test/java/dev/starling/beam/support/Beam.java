package dev.starling.beam.support;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A stock {@code erl} without any Starling module. It evaluates expressions from its standard input
 * and prints the results with {@code ~0p}. Bindings remain for later expressions.
 */
public final class Beam implements AutoCloseable {
  /**
   * Repeatedly reads a line, evaluates it, and prints a marker, {@code ok} or {@code error}, and
   * the result.
   */
  private static final String LOOP =
      "F = fun F(Bs) -> case io:get_line(\"\") of eof -> halt(0); L ->"
          + " {Tag, V, Bs2} = try"
          + " {ok, Ts, _} = erl_scan:string(L), {ok, Es} = erl_parse:parse_exprs(Ts),"
          + " {value, R, B1} = erl_eval:exprs(Es, Bs), {ok, R, B1}"
          + " catch C:E:S -> {error, {C, E, S}, Bs} end,"
          + " io:format(\"~n\\x{1}starling\\x{1}~s ~0tp~n\", [Tag, V]), F(Bs2) end end,"
          + " io:setopts([{encoding, unicode}]), F([]).";

  /**
   * Loads the code for TLS. Erlang would load it during the first handshake, which can then exceed
   * its limit of 7 s on a busy machine.
   */
  private static final String LOAD_TLS =
      "[begin application:load(App), {ok, Modules} = application:get_key(App, modules),"
          + " code:ensure_modules_loaded(Modules) end || App <- [crypto, public_key, ssl]], ok";

  private final Evaluator evaluator;

  private Beam(ProcessBuilder builder) throws IOException {
    this.evaluator = new Evaluator(builder);
  }

  /**
   * Starts {@code erl -name NAME}, or {@code -sname} for a short name, and waits until it can
   * evaluate expressions.
   */
  public static Beam start(String name, String cookie, int epmdPort, String... extraArguments)
      throws IOException {
    boolean v6 = host(name).contains(":");
    List<String> command = command(name, cookie, v6 ? "{0,0,0,0,0,0,0,1}" : "{127,0,0,1}");
    List<String> more = Arrays.asList(extraArguments);
    if (more.contains("-proto_dist")) {
      command.removeAll(List.of("-proto_dist", "inet6_tcp"));
    }
    command.addAll(more);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    Beam beam = evaluating(builder);
    if (more.contains("inet_tls")) {
      beam.eval(LOAD_TLS);
    }
    return beam;
  }

  /**
   * Starts a node on a simulated host. It listens on all addresses and uses EPMD's standard port.
   */
  public static Beam start(Lan.Host host, String name, String cookie) throws IOException {
    List<String> command = new ArrayList<>(host.prefix());
    command.addAll(command(name, cookie, host(name).contains(":") ? "any" : "{0,0,0,0}"));
    return evaluating(new ProcessBuilder(command));
  }

  private static String host(String name) {
    return name.substring(name.indexOf('@') + 1);
  }

  private static List<String> command(String name, String cookie, String listenAddress) {
    boolean longName = host(name).matches(".*[.:].*");
    List<String> command =
        new ArrayList<>(List.of("erl", longName ? "-name" : "-sname", name, "-setcookie", cookie));
    if (host(name).contains(":")) {
      command.addAll(List.of("-proto_dist", "inet6_tcp"));
    }
    command.addAll(List.of("-start_epmd", "false", "-noshell", "-eval", LOOP));
    command.addAll(List.of("-kernel", "inet_dist_use_interface", listenAddress));
    return command;
  }

  private static Beam evaluating(ProcessBuilder builder) throws IOException {
    Beam beam = new Beam(builder);
    beam.eval("ok");
    return beam;
  }

  /**
   * Evaluates {@code expressions} and returns the result of the last one; fails on an exception.
   * The expressions must not contain a line break. The final dot is optional.
   */
  public String eval(String expressions) {
    String line = expressions.strip();
    if (!line.endsWith(".")) {
      line += ".";
    }
    return evaluator.eval(line);
  }

  /** Returns the last 1,000 lines of output other than answers, mostly log lines. */
  public String output() {
    return evaluator.output();
  }

  Process process() {
    return evaluator.process();
  }

  public void kill9() throws IOException, InterruptedException {
    evaluator.signal("-KILL");
    process().waitFor();
  }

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
