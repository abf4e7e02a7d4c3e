package dev.starling.app.top;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.InfoCmp.Capability;
import org.jline.utils.NonBlocking;
import org.jspecify.annotations.Nullable;

/**
 * The terminal of this process in raw mode, with the alternate screen. The original state is
 * restored when the process ends, except after {@code kill -9}.
 */
final class Console implements AutoCloseable {
  private static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";
  private static final String LEAVE = "\u001b[0m\u001b[?7h\u001b[?25h\u001b[?1049l";
  private static final int MAX_WIDTH = 1000;
  private static final int MAX_HEIGHT = 500;
  private static final int MIN_COLORS = 8;

  private final Terminal terminal;
  private final Attributes before;
  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private final Thread hook = new Thread(this::leave, "top-restores");
  private boolean taken;

  private Console(Terminal terminal) {
    this.terminal = terminal;
    this.before = terminal.getAttributes();
  }

  /**
   * Returns the terminal, still in its original state; null if standard input and output are not a
   * usable terminal.
   */
  static @Nullable Console find() {
    String type = System.getenv("TERM");
    if (type == null || type.isEmpty() || type.equals("dumb")) {
      return null;
    }
    try {
      return new Console(
          TerminalBuilder.builder()
              .name("starling top")
              .system(true)
              .systemOutput(TerminalBuilder.SystemOutput.SysOut)
              // The only provider without native code. It runs stty.
              .provider("exec")
              .dumb(false)
              // Its query would leave a read open, which takes the first key.
              .graphemeCluster(false)
              .encoding(StandardCharsets.UTF_8)
              .nativeSignals(true)
              .signalHandler(Terminal.SignalHandler.SIG_DFL)
              .build());
    } catch (IOException | IllegalStateException e) {
      return null;
    }
  }

  /**
   * Switches to raw mode and the alternate screen. Passes signals and size changes to {@code
   * inputs}.
   */
  void open(Consumer<DashboardInput> inputs) {
    terminal.handle(Terminal.Signal.WINCH, signal -> inputs.accept(new DashboardInput.Redraw()));
    terminal.handle(Terminal.Signal.INT, signal -> inputs.accept(new DashboardInput.Quit()));
    terminal.handle(Terminal.Signal.TSTP, signal -> inputs.accept(new DashboardInput.Suspend()));
    Runtime.getRuntime().addShutdownHook(hook);
    enter();
  }

  private synchronized void enter() {
    terminal.enterRawMode();
    // Reads Ctrl-C and Ctrl-Z as keys, because processes started in the background by a script
    // ignore the signals.
    Attributes keysOnly = terminal.getAttributes();
    keysOnly.setLocalFlag(Attributes.LocalFlag.ISIG, false);
    terminal.setAttributes(keysOnly);
    taken = true;
    print(ENTER);
  }

  /** The terminal's settings are restored when it is closed, which JLine also does at an exit. */
  private synchronized void leave() {
    if (taken) {
      print(LEAVE);
      taken = false;
    }
  }

  /** Suspends this process, as Ctrl-Z does. Returns after it is resumed. */
  void suspend() throws IOException, InterruptedException {
    leave();
    terminal.setAttributes(before);
    new ProcessBuilder("kill", "-STOP", Long.toString(ProcessHandle.current().pid()))
        .start()
        .waitFor();
    enter();
  }

  KeyReader keys() {
    // The terminal's own reader changes the settings before a read, even after they are restored.
    return new KeyReader(NonBlocking.nonBlocking("top-input", System.in, StandardCharsets.UTF_8));
  }

  Size size() {
    Size size = terminal.getSize();
    boolean unknown = size.getColumns() <= 0 || size.getRows() <= 0;
    return unknown
        ? Size.of(80, 24)
        : Size.of(Math.min(size.getColumns(), MAX_WIDTH), Math.min(size.getRows(), MAX_HEIGHT));
  }

  boolean hasColors() {
    Integer colors = terminal.getNumericCapability(Capability.max_colors);
    return colors != null && colors >= MIN_COLORS;
  }

  /** Writes to the terminal, if it is in raw mode. */
  synchronized void write(String text) {
    if (taken && !text.isEmpty()) {
      print(text);
    }
  }

  private void print(String text) {
    try {
      out.write(text.getBytes(StandardCharsets.UTF_8));
      out.flush();
    } catch (IOException e) {
      // The terminal was closed; SIGHUP ends the process.
    }
  }

  /** Holds the lock, so that an exit waits in the hook until the settings are restored. */
  @Override
  public synchronized void close() throws IOException {
    leave();
    terminal.close();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process is shutting down and runs the hook itself.
    }
  }
}
