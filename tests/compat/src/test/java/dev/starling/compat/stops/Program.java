package dev.starling.compat.stops;

import dev.starling.spring.SwarmAutoConfiguration;
import dev.starling.spring.SwarmBuilderCustomizer;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** A process with one node, which works until it is ended. */
final class Program implements AutoCloseable {
  private final Process process;
  private final Ending ending;

  @ImportAutoConfiguration(SwarmAutoConfiguration.class)
  static class Application {}

  /** Starts it with the libraries of this JVM. */
  Program(Site site, String name, Ending ending) throws IOException {
    this.ending = ending;
    this.process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                site.folder().toString(),
                Integer.toString(site.epmdPort()),
                name,
                ending.name())
            .redirectErrorStream(true)
            .redirectOutput(site.folder().resolve(name + ".log").toFile())
            .start();
  }

  /** Ends the process in its way, and waits for that. */
  void end() throws IOException, InterruptedException {
    switch (ending) {
      case CLOSE, SYSTEM_EXIT -> process.getOutputStream().close();
      case SIGTERM, SPRING -> process.toHandle().destroy();
      case KILL -> process.toHandle().destroyForcibly();
    }
    if (!process.waitFor(1, TimeUnit.MINUTES)) {
      throw new AssertionError("the process does not end by " + ending);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Site site = new Site(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
    String name = arguments[2];
    Ending ending = Ending.valueOf(arguments[3]);
    Swarm node = ending == Ending.SPRING ? startInSpring(site, name) : site.start(name);
    List<Thread> callers = new ArrayList<>();
    switch (name) {
      case "worker" -> OfficeTrial.work(site, node);
      case "service" -> callers.addAll(ServiceTrial.work(site, node));
      default -> FleetTrial.work(site, node, name);
    }
    var unused = System.in.read();
    if (ending == Ending.CLOSE) {
      node.close();
      for (Thread caller : callers) {
        caller.join();
      }
    }
    System.exit(0);
  }

  private static Swarm startInSpring(Site site, String name) {
    SwarmBuilderCustomizer settings = builder -> site.configure(builder, name);
    return new SpringApplicationBuilder(Application.class)
        .bannerMode(Banner.Mode.OFF)
        .initializers(context -> context.getBeanFactory().registerSingleton("settings", settings))
        .run("--starling.discovery.strategies=none", "--starling.cookie=a-cookie-for-stops")
        .getBean(Swarm.class);
  }
}
