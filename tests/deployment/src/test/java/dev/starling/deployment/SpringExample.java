package dev.starling.deployment;

import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Starts {@code examples/invoices}, {@code orders} or {@code bookings} within a {@link Service},
 * with nothing but properties. Uses reflection, because Spring is only on the class path of such an
 * instance.
 */
final class SpringExample {
  static final String INVOICES = "invoices";
  static final String ORDERS = "orders";
  static final String BOOKINGS = "bookings";

  private SpringExample() {}

  /** Returns what scripts/spring-example.sh has built. */
  static Path jar(String service) {
    return Path.of("../../target/spring-example", service + "-boot-4/extracted", service + ".jar");
  }

  /** Returns the node of the application when that has started. */
  static Swarm start(Map<String, String> settings, Duration lease) {
    String files = settings.get("spring");
    String application =
        switch (settings.getOrDefault("service", INVOICES)) {
          case ORDERS -> "com.example.orders.OrdersApplication";
          case BOOKINGS -> "com.example.bookings.BookingsApplication";
          default -> "com.example.invoices.InvoicesApplication";
        };
    List<String> arguments = new ArrayList<>(BookingApi.SETTINGS);
    Collections.addAll(
        arguments,
        "--invoices.ledger=" + files + ".ledger",
        "--spring.datasource.url=" + settings.get("database"),
        "--spring.datasource.username=sa",
        "--spring.sql.init.mode=never",
        "--logging.file.name=" + files + ".spring.log",
        "--logging.threshold.console=OFF", // The standard output is for events.
        "--spring.main.banner-mode=off",
        "--starling.name=" + settings.get("name"),
        "--starling.cookie=deployment-test",
        "--starling.listen=" + settings.get("address"),
        "--starling.dist-port=" + Service.PORT,
        "--starling.data-directory=" + settings.getOrDefault("disk", ""),
        "--starling.discovery.strategies=dns",
        "--starling.discovery.options.query=" + settings.get("query"),
        "--starling.discovery.options.resolver=" + settings.get("resolver"),
        "--starling.discovery.options.poll-interval=" + lease.toMillis() + "ms",
        "--starling.ping-interval=" + lease.dividedBy(5),
        "--starling.suspect-after=" + lease,
        "--starling.down-after=" + lease.multipliedBy(6));
    try {
      Object context =
          Class.forName("org.springframework.boot.SpringApplication")
              .getMethod("run", Class.class, String[].class)
              .invoke(null, Class.forName(application), arguments.toArray(String[]::new));
      return (Swarm)
          context.getClass().getMethod("getBean", Class.class).invoke(context, Swarm.class);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot start the example", e);
    }
  }

  /** Asks the readiness probe of the application, in the network namespace of this instance. */
  static boolean isReady() throws IOException {
    URI probe = URI.create("http://127.0.0.1:8080/actuator/health/readiness");
    HttpURLConnection connection = (HttpURLConnection) probe.toURL().openConnection();
    try {
      return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
    } finally {
      connection.disconnect();
    }
  }
}
