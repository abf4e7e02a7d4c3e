package com.example.invoices;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/**
 * The node of a test is a swarm of its own, so it leads although the service wants three voters.
 */
@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
    properties = {
      "invoices.cron=-",
      "server.address=127.0.0.1",
      "starling.cookie=test",
      "management.endpoint.health.group.readiness.include=readinessState",
      "management.endpoint.health.group.readiness.show-details=always"
    })
class InvoicesTest {
  @TempDir static Path folder;
  private static int dashboardPort;

  @Autowired Jobs jobs;
  @LocalServerPort int port;

  @DynamicPropertySource
  static void properties(DynamicPropertyRegistry properties) throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      dashboardPort = free.getLocalPort();
    }
    properties.add("starling.http.address", () -> "127.0.0.1:" + dashboardPort);
    properties.add("invoices.ledger", () -> folder.resolve("ledger").toString());
  }

  @Test
  void bothJobsRun() throws IOException {
    jobs.writeReport();
    jobs.sendInvoices();
    assertThat(Files.readString(folder.resolve("ledger"))).contains("report ends", "invoices ends");
  }

  @Test
  void theNodeIsPartOfActuator() throws IOException {
    assertThat(get(port, "/actuator/health/readiness")).contains("starlingQuorum", "waitingFor");
    assertThat(get(port, "/actuator/starling")).contains("\"role\":\"commander\"");
    assertThat(get(port, "/actuator/metrics")).contains("starling.commander.known");
  }

  @Test
  void theNodeServesItsOwnApi() throws IOException {
    assertThat(get(dashboardPort, "/api/v1/node")).contains("@127.0.0.1");
    assertThat(get(dashboardPort, "/metrics")).contains("starling_commander_known");
  }

  private static String get(int port, String path) throws IOException {
    try (InputStream body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
